port pcre2
fetch lighttpd
# A static build of lighttpd takes the list of its modules from this file.
printf 'PLUGIN_INIT(mod_%s)\n' rewrite redirect access indexfile staticfile >plugin-static.h
[ -e out/build.ninja ] || backtab meson setup out "$sources/lighttpd" --buildtype=plain -Dbuild_static=true \
  -Dwith_zlib=disabled "-Dc_args=$CFLAGS -I.."
backtab meson compile -C out "$MAKEFLAGS" src/lighttpd:executable
finish out/src/lighttpd
