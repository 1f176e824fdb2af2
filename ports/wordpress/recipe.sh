title=WordPress
about='WordPress on nginx, PHP-FPM and MariaDB'
release=trixie
package=wordpress
form=binary
archive=w/wordpress/wordpress_6.8.12+dfsg1-0+deb13u1_all.deb
sha256=d398d413b9f95695a9bf57a6a5830cc6f8c5ac42b4151015ffbd6d6756266a8d
license=GPL-2.0-or-later
license_files=usr/share/doc/wordpress/copyright
# The theme, and the packages into which WordPress has symbolic links.
binaries='
wordpress-theme-twentytwentyfive=w/wordpress/wordpress-theme-twentytwentyfive_6.8.12+dfsg1-0+deb13u1_all.deb=2e0676de0a4c075c41e7947ac645b3683bed0ef00f48f7d2af98876efa6b2eb8
libjs-cropper=j/jscropperui/libjs-cropper_1.2.2-2_all.deb=933ad4a9b49c4ef9fff4d6cb25400c7a5d3c83b8447f6374c00371c3fa851d63
libjs-lodash=n/node-lodash/libjs-lodash_4.17.21+dfsg+~cs8.31.198.20210220-9+deb13u1_all.deb=3ab11001abf36a57765180205aa6ff69bfb11ee6229fb89e3b60ae3e97bfbbee
libjs-underscore=u/underscore/libjs-underscore_1.13.4~dfsg+~1.11.4-3_all.deb=4a0fbc90e7f62ea50c4ac7453352721fa60bb5eac87e9f39a027908faff29015
php-getid3=p/php-getid3/php-getid3_1.9.23+dfsg-1_all.deb=513a710dfbc50f595be48e5bc68e9ae5c4850f08a792aafc0991f126b9d2635e'

programs() {
  local file
  for file in "$unpacked"/*/usr; do cp -a "$file" .; done
  mkdir "$out/licenses"
  for file in usr/share/doc/*/copyright; do cp "$file" "$out/licenses/$(basename "${file%/*}").txt"; done
  cd usr/share/wordpress || exit
  # These links lead to Apache's configuration and to the machine's certificates.
  rm -f .htaccess wp-includes/certificates/ca-bundle.crt
  # What PHP reads for a page lies together, and so does what the browser asks for. Links become files.
  {
    find -L . -type d | LC_ALL=C sort
    find -L . -name '*.php' -o -name '*.json' -o -name '*.html' | LC_ALL=C sort
    find -L . -name '*.min.*' ! -name '*-rtl.*' | LC_ALL=C sort
    find -L . -type f | LC_ALL=C sort
  } | awk '!seen[$0]++' | tar -cf ../wordpress.tar --dereference --hard-dereference --no-recursion --owner=0 --group=0 -T -
  "$BACKTAB_LAUNCHER" image ../wordpress.tar "$out/wordpress.img"
  rm ../wordpress.tar
}
