# shellcheck shell=bash
manual guide/find-a-bug bank.c
manual guide/find-a-bug './backtab cc -g -O2 -fsimulation' | bash -e
status() { manual guide/find-a-bug "$1" | bash -e >log 2>&1 && echo 0 || echo $?; }
echo "search: $(status './backtab sim bank.wasm')"
echo "replay: $(status './backtab sim overdraft.json')"
manual guide/find-a-bug fix.patch
echo "fixed: $(status 'git apply')"
