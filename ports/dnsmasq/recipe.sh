about='DNS server'
release=bookworm
package=dnsmasq
archive=dnsmasq_2.90.orig.tar.xz
sha256=8e50309bd837bfec9649a812e066c09b6988b73d749b7d293c06c57d46a109e4
license='(GPL-2.0-only OR GPL-3.0-only)'
license_files='COPYING COPYING-v3'
code='src/*.c'
example="{ hosts: { 'db.test': '192.0.2.1' } }"

programs() {
  make "CFLAGS=$CFLAGS"
  finish src/dnsmasq
}
