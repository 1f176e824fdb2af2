title=Boost
about="Boost's header-only libraries, including Asio and Beast"
release=bookworm
package=libboost1.74-dev
form=binary
license=BSL-1.0
license_files=usr/share/doc/libboost1.74-dev/copyright

build() {
  mv usr/include/boost "$stage/include"
}
