# The example programs. As WASI 0.2 components or natively, from the same sources.
add_subdirectory(hello)
add_subdirectory(http)
add_subdirectory(kv)
add_subdirectory(raft)
add_subdirectory(raft-component)
add_subdirectory(stack)
