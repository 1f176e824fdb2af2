about="Boost's header-only libraries, including Asio and Beast"
package=libboost1.74-dev
form=binary
build() {
  mv usr/include/boost "$stage/include"
}
