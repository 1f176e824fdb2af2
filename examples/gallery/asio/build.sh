# The headers are in a binary package, which need not be installed.
"$root/sdk/fetch-debian-source.sh" --binary libasio-dev headers
# This version knows systems by name, and of compilers only g++ as one that has coroutines.
$CXX -std=c++20 -O1 -Wall -Wextra -Werror -pthread -DASIO_HAS_UNISTD_H -DASIO_HAS_CO_AWAIT \
  -isystem headers/usr/include "$gallery/asio/clock.cc" -o clock.wasm
finish clock.wasm
