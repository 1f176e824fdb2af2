. "$ports/postgres/recipe.sh"
about='SQL database server, version 18, with its extensions and clients'
release=sid
package=postgresql-18
archive=postgresql-18_18.6.orig.tar.bz2
sha256=555610c24d53e4316da5b7d3fc25c279d96856d5e0e23ee308c328c5fa881d9f
companions=shell
