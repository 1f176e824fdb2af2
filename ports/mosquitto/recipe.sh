copy mosquitto
options=(WITH_TLS=no WITH_CJSON=no WITH_SHARED_LIBRARIES=no WITH_STATIC_LIBRARIES=yes)
backtab make -C mosquitto/lib "${options[@]}" libmosquitto.a
backtab make -C mosquitto/src "${options[@]}" mosquitto
backtab make -C mosquitto/client "${options[@]}" static_pub static_sub
finish mosquitto/src/mosquitto mosquitto/client/mosquitto_{pub,sub}
