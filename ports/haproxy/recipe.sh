title=HAProxy
about='Load balancer'
release=bookworm
package=haproxy
archive=haproxy_2.6.12.orig.tar.gz
sha256=58f9edb26bf3288f4b502658399281cc5d6478468bd178eafe579c8f41895854
license='GPL-2.0-or-later AND LGPL-2.1-or-later'
license_files='LICENSE doc/gpl.txt doc/lgpl.txt'
code='{src/*.c,include/import/*.h}'
example="{ config: 'listen web\\n  mode http\\n  bind :80\\n  http-request return status 204' }"

programs() {
  make haproxy TARGET=linux-musl "CPU_CFLAGS=$CFLAGS" DEBUG_CFLAGS=
  finish haproxy
}
