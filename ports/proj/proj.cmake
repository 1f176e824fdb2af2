# Parsing the same headers for 200 files would take most of the build's time.
set(headers algorithm cmath cstdint functional limits list map memory set sstream string vector)
list(TRANSFORM headers REPLACE ".+" "$<$<COMPILE_LANGUAGE:CXX>:<\\0$<ANGLE-R>>")
cmake_language(DEFER CALL target_precompile_headers proj PRIVATE ${headers})
