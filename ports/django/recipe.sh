title=Django
about='a Django application behind nginx and gunicorn, with PostgreSQL and a worker on Redis'
release=trixie
package=python3-django
form=binary
archive=p/python-django/python3-django_4.2.28-0+deb13u2_all.deb
sha256=909e3a132b71de394806a0563f2297e0618b7b7cc8e7acee39da629b285c01e8
license=BSD-3-Clause
license_files=usr/share/doc/python3-django/copyright
binaries='
  libjs-jquery=n/node-jquery/libjs-jquery_3.6.1+dfsg+~3.5.14-1_all.deb=a58c9ff6afe96c769cb6535754c909410760e4efa1e1540236194e489adcfb25
  python3-asgiref=p/python-asgiref/python3-asgiref_3.8.1-1_all.deb=2d5eb99f6a6703298c35054a12a92828b89f2c23aafc424f1f63e880b963951a
  python3-click=p/python-click/python3-click_8.2.0+0.really.8.1.8-1_all.deb=a464c9b11930f293c8808cc5ea049830d8645a0d314bfa7e294803cb983ee15e
  python3-gunicorn=g/gunicorn/python3-gunicorn_23.0.0-1_all.deb=015e1e0acedb82a548bcbeb873edb493f46a38a092204362c74ae8bf7f5be38f
  python3-packaging=p/python-packaging/python3-packaging_25.0-1_all.deb=d70c8469f6e9c6105e1ebcd3ebdc963f11dadbeddd89d2d1a2a3cb1c97d2ecbc
  python3-redis=p/python-redis/python3-redis_6.1.0-2_all.deb=85b4ab406ee9dc03a0474cf6b9c0b178d0124a9196e2d8ad7fc4c3a988e924e4
  python3-rq=p/python-rq/python3-rq_2.3.3-2_all.deb=f51ce1abaf31beee32cb244278cee58b433b363809ff136a2378deac21efb8dd
  python3-sqlparse=s/sqlparse/python3-sqlparse_0.5.3-1_all.deb=ce33abc379c31ff56ebffa73d024c893263e7fe7d13d50c82d47596217912828
'

programs() {
  local each django=$out/packages/django
  mkdir -p "$out"/{licenses,packages,static}
  for each in . "$unpacked"/python3-*; do cp -R "$each"/usr/lib/python3/dist-packages/* "$out/packages"; done
  for each in {.,"$unpacked"/*}/usr/share/doc/*; do cp "$each/copyright" "$out/licenses/${each##*/}.txt"; done

  # nginx serves these. Debian has links in place of jQuery.
  mv "$django/contrib/admin/static/admin" "$out/static"
  cp --remove-destination "$unpacked"/libjs-jquery/usr/share/javascript/jquery/jquery{,.min}.js \
    "$out/static/admin/js/vendor/jquery"

  # The application is in English, and has no maps. That leaves a quarter of Django's size.
  rm -r "$django/contrib/gis" "$out/static/admin/js/vendor/select2/i18n"
  find "$django" -type d -path '*/locale/*' ! -name en -prune -exec rm -r {} + -o -name en -prune
}
