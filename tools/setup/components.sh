# shellcheck shell=bash disable=SC2154
#
# More components, for working on backtab itself:
#   tests         the Debian packages that the tests use: GoogleTest, redis-cli and so on
#   nats          the NATS server, for tests and measurements of networks across machines
#   libcxx-tests  libc++'s own tests of threads
#   llhttp        the HTTP parser that raftd is built with
#   mbedtls       the library whose HMAC raftd is built with
#   etcd          Go and the source of etcd's Raft library, for the suite `raft` of `make bench`
#   etcd-server   etcd itself, for the suite `cluster`
#   gallery       the tools that the gallery is built with: Meson, Autotools, pkg-config and so on
#   postgres      PostgreSQL's server, for the gallery's tests
#   webkit        WPE WebKit from Debian sid, with all its libraries, for the suite `webkit`
#   rust          Rust with the target wasm32-wasip2, tokio and axum, in .toolchain/rust/bin
#   go            Go, in .toolchain/go/bin
#   conda         conda-forge's Node.js 20, clang and Firefox, for `make minimal`
#   newcomer      what `make newcomer` needs

# sdk/setup.sh sources this file, and prints the comment above as part of its help.
known+=(tests nats libcxx-tests llhttp mbedtls etcd etcd-server gallery postgres servers webkit rust go conda newcomer)
# shellcheck source=/dev/null
. "$root/tools/setup/downloads.sh"
# shellcheck source=/dev/null
. "$root/tools/setup/languages.sh"

need_development_packages() {
  local go
  if wants tests; then
    find_debian_llvm
    need redis-tools=/usr/bin/redis-cli xvfb=/usr/bin/Xvfb iproute2=/usr/sbin/ip \
      clang-format-19=/usr/bin/clang-format-19 libgtest-dev=/usr/include/gtest/gtest.h \
      cmake=/usr/bin/cmake make=/usr/bin/make g++=/usr/bin/g++ tcl=/usr/bin/tclsh tzdata=/usr/share/zoneinfo/Europe/Berlin \
      curl=/usr/bin/curl autoconf=/usr/bin/autoconf autotools-dev=/usr/share/misc/config.sub \
      "clang-$llvm=/usr/bin/clang-$llvm" "clang-tidy-$llvm=/usr/bin/clang-tidy-$llvm" \
      shellcheck=/usr/bin/shellcheck liblmdb-dev=/usr/include/lmdb.h \
      chromium-headless-shell=/usr/lib/chromium/chromium-headless-shell \
      "libclang-rt-$llvm-dev=/usr/lib/llvm-$llvm/lib/clang/$llvm/include/fuzzer/FuzzedDataProvider.h"
  fi
  if wants etcd; then
    go=/usr/share/gocode/src/github.com
    need golang-go=/usr/bin/go golang-github-gogo-protobuf-dev=$go/gogo/protobuf/proto \
      golang-github-golang-protobuf-1-3-dev=$go/golang/protobuf/proto
  fi
  if wants tests gallery; then
    need bzip2=/bin/bzip2 openssl=/usr/bin/openssl meson=/usr/bin/meson ninja-build=/usr/bin/ninja \
      pkgconf=/usr/bin/pkg-config
  fi
  if wants gallery; then
    need tcl=/usr/bin/tclsh autoconf=/usr/bin/autoreconf automake=/usr/bin/automake \
      libtool=/usr/bin/libtoolize libzmq3-dev=/usr/include/zmq.h
  fi
  if wants postgres; then need_libraries_of "$(postgres_package)"; fi
  if wants servers; then
    need wrk=/usr/bin/wrk
    need_libraries_of nginx memcached
  fi
  if wants rust; then
    find_debian_llvm
    need gcc=/usr/bin/cc patch=/usr/bin/patch "lld-$llvm=/usr/bin/wasm-ld-$llvm"
  fi
  if wants newcomer; then need debootstrap=/usr/sbin/debootstrap; fi
}

set_up_development_components() {
  if wants libcxx-tests; then set_up_libcxx_tests; fi
  if wants llhttp; then set_up_llhttp; fi
  if wants mbedtls; then set_up_mbedtls; fi
  if wants etcd; then set_up_unpacked etcd golang-etcd-server-dev; fi
  if wants etcd-server; then set_up_unpacked etcd-server etcd-server; fi
  if wants nats; then set_up_unpacked nats nats-server; fi
  if wants postgres; then set_up_unpacked postgresql "$(postgres_package)"; fi
  if wants servers; then
    set_up_unpacked nginx nginx
    set_up_unpacked memcached memcached
  fi
  if wants conda; then set_up_conda; fi
  if wants webkit; then set_up_webkit; fi
  if wants rust; then set_up_rust; fi
  if wants go; then set_up_go; fi
}
