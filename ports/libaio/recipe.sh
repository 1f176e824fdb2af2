about="Wrappers of Linux's native AIO"
release=bookworm
package=libaio
debian_patches=cve
license=LGPL-2.1-or-later
license_files=COPYING

build() {
  # WebAssembly has no symbol versions, so the current functions get the plain names.
  # errno.h names a symbol with __asm__, so it must be read while that still works.
  printf '%s\n' '#include <errno.h>' '#define __asm__(version)' >src/unversioned.h
  CFLAGS="$CFLAGS -include unversioned.h $(printf -- '-Dio_%s_0_4=io_%s ' {cancel,getevents,queue_wait}{,})" \
    make -C src install ENABLE_SHARED=0 "prefix=$stage"
}
