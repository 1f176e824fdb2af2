# A Raft node as a component with the world of node.wit.
add_library(raft-node-parts OBJECT node.cc peers.cc)
target_link_libraries(raft-node-parts PUBLIC raft-storage)
if(NOT CMAKE_CROSSCOMPILING)
  return()
endif()

# An object with the world's types, like the node_component_type.o of wit-bindgen. jco makes them.
set(embed ${PROJECT_SOURCE_DIR}/sdk/link/component-type.mjs)
add_custom_command(OUTPUT world.o DEPENDS node.wit ${embed} VERBATIM
  COMMAND node ${embed} ${CMAKE_CURRENT_SOURCE_DIR}/node.wit node > world.s
  COMMAND ${CMAKE_CXX_COMPILER} -c world.s -o world.o)

add_executable(raft-node bindings.cc world.o)
target_link_libraries(raft-node PRIVATE raft-node-parts)
target_link_options(raft-node PRIVATE -mexec-model=reactor)
