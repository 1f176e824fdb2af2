# The function `programs`. It links the interpreter, and makes the image of /usr.
# shellcheck source=link.sh
. "$ports/python-3.13/link.sh"
with_tables=(_codecs_{cn,hk,jp,kr,tw} unicodedata)
# shellcheck disable=SC2086
"$CC" $CFLAGS -Wall -Wextra -Werror -isystem "$prefix/include/python3.13" -c "$ports/python-3.13/tables.c"
# The names of the C functions would be 5 % of the download.
link_python -s -Wl,-Map=python.map tables.o "${with_tables[@]/#/-Wl,--wrap=PyInit_}"
mkdir "$out/python-3.13"
mv "$out/python.wasm" "$out/python-3.13"
python=$out/python-3.13/python.wasm
library=tree/usr/lib/python3.13

run_python() {
  PYTHONHOME=$PWD/tree/usr "$python" -S -B "$@"
}

# The image is read-only, so its bytecode need not be checked against the sources.
compile_all() {
  run_python -m compileall -q -f --invalidation-mode=unchecked-hash -s tree -p / "$@"
}

# These files depend only on `build`.
if [ ! -e tree/complete ]; then
  rm -rf tree
  mkdir -p tree/usr/{bin,share} "${library%/*}"
  cp -r Lib $library
  rm -r $library/{ensurepip,idlelib,test,tkinter,turtle.py,turtledemo,site-packages/README.txt,venv/scripts/nt}
  mkdir $library/{lib-dynload,test}
  # It is where CPython's own tests are mounted.
  cp Lib/test/__init__.py $library/test
  cp LICENSE $library/LICENSE.txt
  install -D -m 644 -t $library/config-3.13 Makefile
  install -D -m 644 -t tree/usr/include/python3.13 pyconfig.h
  cp "$python" python
  echo none >pybuilddir.txt
  ./python -B -E -S -m sysconfig --generate-posix-vars
  cp "$(<pybuilddir.txt)"/_sysconfigdata*.py $library
  rm python
  cp -r "$unpacked/psycopg2/lib" $library/site-packages/psycopg2
  # Python looks for the file before it calls dlopen.
  : >$library/site-packages/psycopg2/_psycopg.cpython-313.so
  version=$(psycopg_version)
  mkdir "$library/site-packages/psycopg2-$version.dist-info"
  printf '%s\n' 'Metadata-Version: 2.1' 'Name: psycopg2' "Version: $version" \
    >"$library/site-packages/psycopg2-$version.dist-info/METADATA"
  cp -r "$prefix/share/zoneinfo" tree/usr/share
  # That is where the kernel shows the node's first program, which is thus not downloaded twice.
  for name in python python3 python3.13; do ln -s /.program/python3 tree/usr/bin/$name; done
  ln -s /bin/env tree/usr/bin/env
  compile_all $library
  touch tree/complete
fi
cp "$ports/python-3.13/backtab_site.py" $library/site-packages/_backtab_site.py
compile_all $library/site-packages/_backtab_site.py
# Reading a .pth file slows the start, so this link leads to one only in a node that has packages.
echo 'import _backtab_site' >$library/backtab.pth
ln -sf /packages/../usr/lib/python3.13/backtab.pth $library/site-packages

rm -rf $library/tables
run_python "$ports/python-3.13/move_tables.py" "$python" python.map tree "${with_tables[@]}"
cat "$python.new" >"$python"
rm "$python.new"

# An import reads only bytecode, so that lies together, after what every start reads.
(
  cd tree/usr || exit
  ls lib/python3.13/{encodings/__pycache__/{__init__,aliases,utf_8,utf_8_sig}.*,__pycache__/linecache.*} \
    lib/python3.13/{backtab.pth,site-packages/__pycache__/*}
  find . -name '*.pyc' -printf '%P\n' | LC_ALL=C sort
  find . -mindepth 1 -printf '%P\n' | LC_ALL=C sort
) | awk '!seen[$0]++' >image-order
tar -cf usr.tar --owner=0 --group=0 --numeric-owner --mode=u+w,go=u-w --mtime=./README.rst --no-recursion \
  -C tree/usr -T "$PWD/image-order"
"$BACKTAB_LAUNCHER" image usr.tar "$out/python-3.13/usr.img"
rm usr.tar
