about="Wrappers of Linux's native AIO"
release=bookworm
package=libaio
debian_patches=cve
license=LGPL-2.1-or-later
license_files=COPYING

build() {
  # WebAssembly has no symbol versions, so the current functions get the plain names.
  CFLAGS="$CFLAGS '-D__asm__(version)=' $(printf -- '-Dio_%s_0_4=io_%s ' {cancel,getevents,queue_wait}{,})" \
    make -C src install ENABLE_SHARED=0 "prefix=$stage"
}
