about='Web server and reverse proxy'
release=bookworm
package=nginx
archive=nginx_1.22.1.orig.tar.gz
sha256=9ebb333a9e82b952acd3e2b4aeb1d4ff6406f72491bab6cd9fe69f0dea737f31
license=BSD-2-Clause
license_files=LICENSE
code='src/**/*.c'
depends='pcre2 zlib'
example="{ site: { 'index.html': 'Hello' } }"

build() {
  configure --prefix=/nginx
}

programs() {
  make
  finish objs/nginx
}
