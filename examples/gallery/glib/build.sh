port glib
fetch glib2.0
rm -rf tests
mkdir tests
# make takes no spaces in paths, which the checkout's may have.
ln -sfn "$sources/glib2.0" source
backtab make -f "$gallery/glib/tests.mk" glib=source
finish gio-echo-server
