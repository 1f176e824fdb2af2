about='JSON parser'
release=trixie
package=json-c
archive=json-c_0.18+ds.orig.tar.xz
sha256=f6439962c9622c1f9f4746d5b3daf5e0800c335281b048fab00159f2a29d7daa
license=MIT
license_files=COPYING
tools=cmake=cmake

build() {
  cmake_install . -DBUILD_APPS=OFF -DDISABLE_{WERROR,BSYMBOLIC,EXTRA_LIBS}=ON -DCMAKE_POLICY_VERSION_MINIMUM=3.5
}
