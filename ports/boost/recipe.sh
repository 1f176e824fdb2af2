title=Boost
about="Boost's header-only libraries, including Asio and Beast"
release=bookworm
package=libboost1.74-dev
form=binary
archive=b/boost1.74/libboost1.74-dev_1.74.0+ds1-21_amd64.deb
sha256=ba14fe04d7f138f874bd3ab3a20c4fd1e9f654e271449b8f3e48d20f942dbb93
license=BSL-1.0
license_files=usr/share/doc/libboost1.74-dev/copyright

build() {
  mv usr/include/boost "$stage/include"
}
