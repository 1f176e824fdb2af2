about="Scheduled jobs for PostgreSQL: only the source, which the server's recipe compiles"
kind=part
release=trixie
package=pg-cron
debian_patches=cve
license='PostgreSQL AND BSD-4.3TAHOE AND LicenseRef-Vixie-cron'
license_files=LICENSE
code='{src,include}/*.[ch]'
