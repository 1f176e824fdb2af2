about="Unit tests in SQL for PostgreSQL: only the source, which the server's recipe installs"
kind=part
release=sid
package=pgtap
debian_patches=cve
license=PostgreSQL
license_files=README.md
