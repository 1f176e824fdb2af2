title=Mosquitto
about='MQTT broker, publisher and subscriber'
kind=server
release=bookworm
package=mosquitto
debian_patches='all except=debian-config'
license='(EPL-2.0 OR BSD-3-Clause)'
license_files='LICENSE.txt NOTICE.md edl-v10 epl-v20'
code='{src,lib,deps}/*.{c,h}'
example="{ disk: 'broker' }"

programs() {
  local options=(WITH_TLS=no WITH_CJSON=no WITH_SHARED_LIBRARIES=no WITH_STATIC_LIBRARIES=yes)
  make -C lib "${options[@]}" libmosquitto.a
  compile -fno-exceptions -c "$port/src/rename.cc"
  make -C src "${options[@]}" LDADD="$PWD/rename.o -Wl,--wrap=rename" mosquitto
  make -C client "${options[@]}" static_pub static_sub
  finish src/mosquitto client/mosquitto_{pub,sub}
}
