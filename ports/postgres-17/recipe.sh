. "$ports/postgres/recipe.sh"
about='SQL database server, version 17, with its extensions and clients'
release=trixie
package=postgresql-17
archive=postgresql-17_17.12.orig.tar.bz2
sha256=9cf136a703d8ee2f83465c43be4e9e8e7930c82b0bfba13be7e2537be769ac55
companions=shell
