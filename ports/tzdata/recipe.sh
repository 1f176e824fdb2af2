about='The IANA time zone database, for /usr/share/zoneinfo'
release=bookworm
package=tzdata
form=binary
archive=t/tzdata/tzdata_2026b-0+deb12u1_all.deb
sha256=0edb49f4dffe0d5608069f7e4ba4d69544d3b9e86fc314dd8b75e9958d8e5e98
license=LicenseRef-public-domain
license_files=usr/share/doc/tzdata/copyright

build() {
  rm -rf usr/share/zoneinfo/{localtime,posix,right}
  mkdir "$stage/share"
  cp -rL usr/share/zoneinfo "$stage/share"
}
