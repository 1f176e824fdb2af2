# Parsing the same headers for 440 files would take most of the build's time.
set(headers CoordinateSequence GeometryCollection GeometryFactory LinearRing Point Polygon)
list(TRANSFORM headers REPLACE ".+" "${CMAKE_SOURCE_DIR}/include/geos/geom/\\0.h")
cmake_language(DEFER CALL target_precompile_headers geos PRIVATE ${headers}
  <algorithm> <cmath> <deque> <iostream> <map> <set> <sstream> <unordered_map>)
