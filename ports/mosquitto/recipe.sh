title=Mosquitto
about='MQTT broker, publisher and subscriber'
release=bookworm
package=mosquitto
archive=mosquitto_2.0.11.orig.tar.gz
sha256=7b36a7198bce85cf31b132f5c6ee36dcf5dadf86fb768501eb1e11ce95d4f78a
license='(EPL-2.0 OR BSD-3-Clause)'
license_files='LICENSE.txt NOTICE.md edl-v10 epl-v20'
code='{src,lib,deps}/*.{c,h}'
example="{ disk: 'broker' }"

programs() {
  local options=(WITH_TLS=no WITH_CJSON=no WITH_SHARED_LIBRARIES=no WITH_STATIC_LIBRARIES=yes)
  make -C lib "${options[@]}" libmosquitto.a
  make -C src "${options[@]}" mosquitto
  make -C client "${options[@]}" static_pub static_sub
  finish src/mosquitto client/mosquitto_{pub,sub}
}
