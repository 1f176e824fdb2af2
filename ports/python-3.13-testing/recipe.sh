about="Python with the C modules of CPython's own tests"
release=trixie
package=python3.13
archive=python3.13_3.13.5.orig.tar.xz
sha256=93e583f243454e6e9e4588ca2c2662206ad961659863277afcdb96801647d640
license=Python-2.0
license_files=LICENSE
depends=python-3.13

programs() {
  local name options=(-O0 -I"$prefix/include/python3.13/internal")
  # shellcheck source=../python-3.13/link.sh
  . "$ports/python-3.13/link.sh"
  cd Modules || return
  python_extension _testcapi _testcapimodule.c _testcapi/*.c "${options[@]}"
  python_extension _ctypes_test _ctypes/_ctypes_test.c "${options[@]}"
  for name in _test{internal,limited}capi; do python_extension "$name" "$name.c" "$name"/*.c "${options[@]}"; done
  for name in _test{buffer,clinic,clinic_limited,importmultiple,multiphase,singlephase} xx{limited,limited_35,subtype}; do
    python_extension "$name" "$name.c" "${options[@]}"
  done
  link_python
  mkdir "$out/python-3.13-testing"
  mv "$out"/{packages,python.wasm} "$out/python-3.13-testing"
}
