about='Web server and reverse proxy'
release=bookworm
package=nginx
debian_patches='after=ssl_cert_cb_yield'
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
