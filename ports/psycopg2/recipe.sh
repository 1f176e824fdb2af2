about="PostgreSQL driver for Python: only the source, which Python's recipe compiles"
release=trixie
package=psycopg2
archive=psycopg2_2.9.10.orig.tar.gz
sha256=bb1a37d679522089f6dc3751669e3dbe51bd56922f959ef3ce2706939b775217
license=LGPL-3.0-or-later
license_files='LICENSE doc/COPYING.LESSER'
