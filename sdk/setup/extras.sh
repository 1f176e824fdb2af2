# What single programs, tests and measurements need of others. Sourced by setup.sh.

# set_up_unpacked DIRECTORY PACKAGE : has a package's files in the toolchain. Installed, a server would
# start as a service, and the source of etcd would bring along 150 packages.
set_up_unpacked() {
  [ ! -e "$toolchain/$1" ] || return 0
  unpack_package "$2"
  # PostgreSQL changes its user, who has to get there.
  chmod 755 "$work/$2"
  mv "$work/$2" "$toolchain/$1"
}

set_up_postgres() {
  [ ! -e "$toolchain/postgresql" ] || return 0
  has_package_lists || read_package_lists
  set_up_unpacked postgresql \
    "$(apt-cache depends postgresql | sed -nE 's/.*Depends: (postgresql-[0-9]+)$/\1/p')"
}

# Those of the libc++ that is tested, which may be older than the compiler.
set_up_libcxx_tests() {
  [ ! -e "$toolchain/libcxx-tests" ] || return 0
  local llvm
  llvm=$(sed -nE 's/^libc\+\+: ([0-9]+)\..*/\1/p' "$toolchain/versions")
  say "downloading LLVM's sources (200 MB), for the tests of libc++"
  open_work
  quietly download_llvm "$work/libcxx-tests" '*/libcxx/test/'{std/thread,support} ||
    fail "the tests of libc++ could not be downloaded from Debian, try again later: $reason"
  mv "$work/libcxx-tests/libcxx/test" "$toolchain/libcxx-tests"
}

# The parser of HTTP that raftd is built with: C sources, in a package for Node.js.
set_up_llhttp() {
  # An interrupted make removes some of them.
  [ "$(ls "$toolchain"/llhttp/{api,http,llhttp}.c 2>/dev/null | wc -l)" != 3 ] || return 0
  unpack_package node-llhttp
  cp "$work"/node-llhttp/usr/share/include/llhttp/llhttp.h "$work"/node-llhttp/usr/share/llhttp/
  rm -rf "$toolchain/llhttp"
  mv "$work/node-llhttp/usr/share/llhttp" "$toolchain/llhttp"
}
