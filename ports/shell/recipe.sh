configure dash
backtab make -C dash

copy busybox
# clang moves reads of BusyBox's "constant" pointers before their assignment, unless they are not constant.
busybox=(backtab make -C busybox "CROSS_COMPILE=${BACKTAB_TOOLCHAIN:-$root/.toolchain}/bin/wasm32-unknown-linux-musl-"
  CONFIG_EXTRA_CFLAGS=-DBB_GLOBAL_CONST=)
if [ ! -e busybox/configured ]; then
  "${busybox[@]}" defconfig
  grep -v '^#' "$gallery/shell/omitted.txt" | grep -o '\w\+' | while read -r option; do
    sed -i "s/^CONFIG_$option=y/# CONFIG_$option is not set/" busybox/.config
  done
  sed -i 's/^# \(CONFIG_SH_IS_NONE\) .*/\1=y/' busybox/.config
  "${busybox[@]}" oldconfig </dev/null
  touch busybox/configured
fi
# The C library has everything. BusyBox would link once for each other library to find that out.
"${busybox[@]}" LDLIBS= busybox_unstripped busybox.links

# Debian 12's source of make has no configure script, and Autoconf cannot generate one from it.
"$root/sdk/fetch-debian-source.sh" make-dfsg/trixie "$sources/make-dfsg"
copy make-dfsg
# Debian has removed the manual, whose directory configure expects.
mkdir -p make-dfsg/doc
touch make-dfsg/doc/Makefile.in
configure make-dfsg --disable-nls --disable-load --without-guile make_cv_synchronous_posix_spawn=yes
backtab make -C make-dfsg/lib
backtab make -C make-dfsg make

# Each applet is a script that names BusyBox as its interpreter. Unlike a symbolic link, that is an
# ordinary file, which --dir and the option `files` can copy.
rm -rf "${built:?}/bin"
mkdir "$built/bin"
echo '#!/bin/busybox' >applet
chmod +x applet
while read -r path; do ln -f applet "$built/bin/${path##*/}"; done <busybox/busybox.links
# Moved, so that the next build links them again.
mv dash/src/dash "$built/bin/sh"
mv busybox/busybox_unstripped "$built/bin/busybox"
mv make-dfsg/make "$built/bin/make"
echo build/gallery/bin >>built.new
