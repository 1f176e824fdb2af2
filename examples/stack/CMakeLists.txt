# The programs of cluster.json. They use the HTTP code of ../http and the Redis client of ../kv.
add_executable(guestbook guestbook.cc ../http/connection.cc)
target_link_libraries(guestbook PRIVATE kv)

add_executable(visitor visitor.cc)
target_compile_options(visitor PRIVATE -Wall -Wextra -Werror)
