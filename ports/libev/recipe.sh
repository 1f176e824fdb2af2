about='Event loop'
build() {
  configure --disable-dependency-tracking
  make install
  # libevent has a header of this name.
  rm "$stage/include/event.h"
}
