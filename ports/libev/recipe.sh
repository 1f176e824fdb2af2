about='Event loop'
release=bookworm
package=libev
archive=libev_4.33.orig.tar.gz
sha256=507eb7b8d1015fbec5b935f34ebed15bf346bed04a11ab82b8eee848c4205aea
license=BSD-2-Clause
license_files=LICENSE

build() {
  configure --disable-dependency-tracking
  make install
  # libevent has a header of this name.
  rm "$stage/include/event.h"
}
