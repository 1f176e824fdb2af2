# Compiles PostGIS against the server's tree, and puts its module and files into the folder `added`.
gis=$unpacked/postgis
extensions=$PWD/added/share/postgresql/extension
rm -rf added
mkdir -p "$extensions" added/lib/postgresql added/share/proj

# The real pg_config describes an installed server.
cat >pg_config <<END
#!/bin/sh
case \$1 in
  --version) echo "PostgreSQL $(sed -n 's/^VERSION = //p' src/Makefile.global)" ;;
  --pgxs) echo $PWD/src/makefiles/pgxs.mk ;;
  --includedir) echo $PWD/src/interfaces/libpq ;;
  --includedir-server) echo $PWD/src/include ;;
  --cc) echo $CC ;;
  --cflags) echo "$CFLAGS" ;;
  *) echo /usr/share/postgresql ;;
esac
END
chmod +x pg_config

# Only its programs for shapefiles need libpq, and they are not built.
[ -e "$gis/GNUmakefile" ] || (
  cd "$gis" && configure "--with-pgconfig=$OLDPWD/pg_config" "--with-geosconfig=$prefix/bin/geos-config" \
    "--with-xml2config=$prefix/bin/xml2-config" --without-{raster,sfcgal,address-standardizer,interrupt-tests} \
    --disable-{shared,nls,lto} ac_cv_{header_libpq_fe_h,lib_{pq_PQserverVersion,geos_c_initGEOS,proj_proj_info}}=yes
)
make -C "$gis" postgis_revision.h
for folder in liblwgeom libpgcommon; do make -C "$gis/$folder"; done
# shellcheck disable=SC2016
make -C "$gis/postgis" "includedir_server=$PWD/src/include" \
  'SHLIB_LINK=$(WAGYU_LIBPATH) $(FLATGEOBUF_LIBPATH) ../libpgcommon/libpgcommon.a ../liblwgeom/.libs/liblwgeom.a'
cp "$gis"/postgis/*.so added/lib/postgresql

# No database has an earlier version, so the scripts for upgrades are left out.
script=sql/postgis--$(sed -n 's/^EXTVERSION *= //p' "$gis/extensions/postgis/Makefile").sql
make -C "$gis/extensions/postgis" postgis.control "$script"
cp "$gis"/extensions/postgis/{postgis.control,"$script"} "$extensions"
cp "$prefix"/share/proj/proj.{db,ini} added/share/proj
link+=(-lgeos_c -lgeos -lproj -lsqlite3 -ljson-c -lprotobuf-c)
