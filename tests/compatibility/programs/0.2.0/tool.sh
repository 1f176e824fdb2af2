# shellcheck shell=bash
manual guide/nodejs './backtab run --runtime node --disk mine' >commands.sh
bash -e commands.sh >first
bash -e commands.sh >second
./backtab disk cat --runtime node mine:/hello/runs.txt
