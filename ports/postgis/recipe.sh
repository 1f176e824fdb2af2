title=PostGIS
about="Geographic types for PostgreSQL: only the source, which the server's recipe compiles"
release=sid
package=postgis
debian_patches=cve
license='GPL-2.0-or-later AND Apache-2.0 AND BSL-1.0 AND BSD-2-Clause AND ISC'
license_files='LICENSE.TXT COPYING deps/ryu/LICENSE-Boost deps/uthash/LICENSE deps/wagyu/LICENSE.README'
code='{deps,liblwgeom,postgis}/**/*.{c,cpp,h,hpp}'
