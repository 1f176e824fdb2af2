#include "glibc_behavior.h"

#include <algorithm>
#include <string_view>

#include "ir_text.h"
#include "object_file.h"

namespace backtab {

bool AsksForGlibcBehavior(const std::vector<std::string>& files, const ReadFunction& read) {
  bool found = false;
  for (const std::string& path : files) {
    // Rust's standard library has 70 MB, and no objects of a C compiler.
    if (found || path.ends_with("-std.rlib")) continue;
    ForEachMember(path, read, [&](std::string_view member) {
      const std::string_view marks =
          IsBitcode(member) ? member : CustomSectionOf(member, "producers");
      found |= Mentions(marks, "backtab-glibc-behavior");
    });
  }
  return found;
}

void AddGlibcVariants(std::vector<std::string>& arguments, const std::string& runtime) {
  bool is_whole = false;
  for (auto each = arguments.begin(); each != arguments.end(); ++each) {
    if (each->ends_with("-whole-archive")) is_whole = !each->ends_with("-no-whole-archive");
    if (*each != "-lc" && *each != "-l:simd/libc.a" && *each != runtime + "/simd/libc.a" &&
        *each != runtime + "/libc.a") {
      continue;
    }
    arguments.insert(each, runtime + "/glibc/libc.a");
    // Both archives are then linked in full, and the first definition wins.
    if (is_whole) arguments.emplace_back("--allow-multiple-definition");
    return;
  }
}

}  // namespace backtab
