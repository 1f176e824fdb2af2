title=Redis
about='Key-value server, with redis-cli'
release=bookworm
package=redis
archive=redis_7.0.15.orig.tar.gz
sha256=4b1dc4ee6d622a09fff9c6777191209750fb5e5a725ef78ea012d6eef4c22982
license='BSD-3-Clause AND BSD-2-Clause AND MIT'
license_files='COPYING deps/lua/COPYRIGHT deps/hiredis/COPYING deps/hdr_histogram/LICENSE.txt'
code='{src,deps/hiredis,deps/lua/src}/*.{c,h}'
example="{ disk: 'cache' }"

programs() {
  # NODEPS saves the time of listing each file's headers.
  make -C src redis-server redis-cli NODEPS=redis-server MALLOC=libc "OPTIMIZATION=$CFLAGS" DEBUG=
  finish src/redis-{server,cli}
  cp redis.conf "$out"
}
