# shellcheck shell=bash
manual guide/nodejs kv.mjs
node kv.mjs >printed
sed -n '1s/[0-9]*$/PORT/p' printed
grep -om1 directory printed
