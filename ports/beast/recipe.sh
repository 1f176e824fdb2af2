port boost
# This version needs std::result_of, which C++20 has removed.
compile -std=c++17 "$gallery/beast/echo.cc" -o beast-echo.wasm
finish beast-echo.wasm
