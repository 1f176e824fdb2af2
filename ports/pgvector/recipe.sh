about="Vector search for PostgreSQL: only the source, which the server's recipe compiles"
release=trixie
package=pgvector
archive=pgvector_0.8.0.orig.tar.gz
sha256=867a2c328d4928a5a9d6f052cd3bc78c7d60228a9b914ad32aa3db88e9de27b0
license=PostgreSQL
license_files=LICENSE
