about='Event loop'
release=bookworm
package=libev
debian_patches=all
license=BSD-2-Clause
license_files=LICENSE

build() {
  configure --disable-dependency-tracking
  make install
  # libevent has a header of this name.
  rm "$stage/include/event.h"
}
