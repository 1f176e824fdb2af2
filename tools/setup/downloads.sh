# What single programs, tests and measurements need of others. Sourced by components.sh.

# unpack_package NAME : puts the files of a package into $work/NAME, without installing it.
unpack_package() {
  local download
  say "downloading $1"
  open_work
  download=(env "--chdir=$work" apt-get download "$1")
  # Old lists name versions that mirrors have dropped.
  quietly "${download[@]}" || { read_package_lists && quietly "${download[@]}"; } ||
    fail "$1 could not be downloaded from Debian; run apt-get update as root and try again: $reason"
  dpkg-deb --extract "$work/$1"_*.deb "$work/$1"
}

# set_up_unpacked DIRECTORY PACKAGE : has a package's files in the toolchain. Installed, a server would
# start as a service, and the source of etcd would bring along 150 packages.
set_up_unpacked() {
  [ ! -e "$toolchain/$1" ] || return 0
  unpack_package "$2"
  # PostgreSQL changes its user, who has to get there.
  chmod 755 "$work/$2"
  mv "$work/$2" "$toolchain/$1"
}

# The package of this system's PostgreSQL, which is called after its version.
postgres_package() {
  apt-cache depends postgresql | sed -nE 's/.*Depends: (postgresql-[0-9]+)$/\1/p'
}

# Notes the libraries that packages lack, but for LLVM, with which PostgreSQL only compiles queries.
need_libraries_of() {
  local library
  has_package_lists || read_package_lists
  for library in $(apt-cache depends "$@" | sed -nE '/libllvm/d; s/^ *Depends: (lib.*)/\1/p'); do
    dpkg-query --show --showformat '${db:Status-Status}\n' "$library" 2>/dev/null | grep -qx installed ||
      missing+=("$library")
  done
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

download_llhttp() (
  . "$sdk/debian.sh"
  cd "$work" && debian_open sid && apt-get "${debian_apt[@]}" download libllhttp-source &&
    dpkg-deb --extract libllhttp-source_*.deb libllhttp-source
)

# The parser of HTTP that raftd is built with. Its C sources are a package of sid, and part of one for
# Node.js in Debian 12.
set_up_llhttp() {
  local files why
  # An interrupted make removes some of them.
  [ "$(ls "$toolchain"/llhttp/{api,http,llhttp}.c 2>/dev/null | wc -l)" != 3 ] || return 0
  say "downloading llhttp"
  open_work
  has_package_lists || read_package_lists
  if ! quietly download_llhttp; then
    why=$reason
    quietly "$sdk/fetch-debian-source.sh" --binary node-llhttp "$work/node-llhttp" || why=$reason
  fi
  mapfile -t files < <(find "$work"/*llhttp*/ -type f -regextype egrep -regex '.*/(api\.c|http\.c|llhttp\.[ch])' 2>/dev/null)
  [ ${#files[@]} = 4 ] ||
    fail "the sources of llhttp could not be downloaded from Debian, try again later: ${why:-its package lacks them}"
  mkdir "$work/llhttp"
  cp "${files[@]}" "$work/llhttp"
  rm -rf "$toolchain/llhttp"
  mv "$work/llhttp" "$toolchain/llhttp"
}

# The source of Mbed TLS, whose HMAC authenticates raftd's peers.
set_up_mbedtls() {
  # An interrupted make removes some of them.
  [ "$(ls "$toolchain"/mbedtls/library/{constant_time,md,platform_util,sha256}.c 2>/dev/null | wc -l)" != 4 ] || return 0
  say "downloading Mbed TLS"
  open_work
  has_package_lists || read_package_lists
  quietly "$sdk/fetch-debian-source.sh" mbedtls "$work/mbedtls" ||
    fail "the source of Mbed TLS could not be downloaded from Debian, try again later: $reason"
  rm -rf "$toolchain/mbedtls"
  mv "$work/mbedtls" "$toolchain/mbedtls"
}

download_webkit() (
  . "$sdk/debian.sh"
  debian_open sid || exit
  # WebKit draws with OpenGL even without a display. Pages need a font. The package of its browser
  # does not depend on all libraries that it links.
  apt-get "${debian_apt[@]}" install --download-only --yes --no-install-recommends \
    libwpewebkit-2.0-1 libwpebackend-fdo-1.0-1 libwayland-{cursor0,egl1,server0} \
    libegl-mesa0 libgl1-mesa-dri libgles2 fonts-dejavu-core || exit
  for package in "$debian_state"/cache/archives/*.deb; do dpkg-deb --extract "$package" "$1" || exit; done
)

# A root directory with Safari's engine. Only sid's is new enough for JSPI, and it needs sid's libraries.
set_up_webkit() {
  [ ! -e "$toolchain/webkit" ] || return 0
  say "downloading WebKit from Debian sid (210 MB)"
  open_work
  has_package_lists || read_package_lists
  mkdir -p "$work"/webkit/{dev,proc,profile,sys,tmp}
  quietly download_webkit "$work/webkit" ||
    fail "WebKit could not be downloaded from Debian, try again later: $reason"
  ln -s usr/lib usr/lib64 "$work/webkit"
  mv "$work/webkit" "$toolchain/webkit"
}

# What a user without root can get. Its files name their directory, so it cannot be moved into place.
set_up_conda() {
  [ ! -e "$stamps/conda" ] || return 0
  command -v micromamba >/dev/null || fail "micromamba is missing; install it and try again"
  say "installing Node.js, clang and Firefox from conda-forge (400 MB)"
  rm -rf "$toolchain/conda"
  quietly micromamba create --yes --prefix "$toolchain/conda" --override-channels --channel conda-forge \
    nodejs=20 "clang=$oldest_llvm" "lld=$oldest_llvm" "llvm-tools=$oldest_llvm" firefox gtk3 alsa-lib ||
    fail "micromamba could not install them: $reason"
  touch "$stamps/conda"
}
