# Boost's own BoostConfig.cmake loads a copy of this file for each component that a project names.

if(CMAKE_FIND_PACKAGE_NAME MATCHES "thread|log")
  find_package(Threads QUIET)
endif()

# An earlier search may have defined some targets, also through the module FindBoost.
function(_backtab_import_boost)
  get_filename_component(prefix "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)
  if(NOT TARGET Boost::headers)
    add_library(Boost::headers INTERFACE IMPORTED)
    set_property(TARGET Boost::headers PROPERTY INTERFACE_INCLUDE_DIRECTORIES "${prefix}/include")
  endif()

  # Projects rely on these, which CMake's module FindBoost adds.
  set(iostreams_needs Boost::regex)
  set(log_needs Boost::log_setup Boost::filesystem Boost::thread Boost::regex)
  set(thread_needs Boost::chrono Boost::date_time Boost::atomic)
  set(timer_needs Boost::chrono)
  set(wserialization_needs Boost::serialization)

  file(GLOB archives RELATIVE "${prefix}/lib" "${prefix}/lib/libboost_*.a")
  foreach(archive IN LISTS archives)
    string(REGEX REPLACE "^libboost_|\\.a$" "" name ${archive})
    if(TARGET Boost::${name})
      continue()
    endif()
    add_library(Boost::${name} STATIC IMPORTED)
    set_property(TARGET Boost::${name} PROPERTY IMPORTED_LOCATION "${prefix}/lib/${archive}")
    set_property(TARGET Boost::${name} PROPERTY INTERFACE_LINK_LIBRARIES Boost::headers ${${name}_needs})
  endforeach()
endfunction()
_backtab_import_boost()
