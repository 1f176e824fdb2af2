. "$ports/postgres/recipe.sh"
about='SQL database server, version 18, with its extensions and clients'
kind=server
release=sid
package=postgresql-18
companions=shell
sources+=' pg-cron pgtap'
