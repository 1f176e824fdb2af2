#include "earlier_objects.h"

#include <algorithm>
#include <string_view>

#include "object_file.h"

namespace backtab {
namespace {

bool IsEarlierObject(std::string_view object) {
  // These sections come last.
  const auto mentions = [object](std::string_view text) {
    return object.rfind(text) != std::string_view::npos;
  };
  const bool is_bitcode = IsBitcode(object);
  if (!is_bitcode && !object.starts_with(std::string_view("\0asm", 4))) return false;
  if (mentions("backtab-linux-abi") || mentions("rustc")) return false;
  // The assembler does not write this section.
  return is_bitcode || mentions("\x0ftarget_features");
}

bool HasEarlierObject(const std::string& path, const ReadFunction& read) {
  bool found = false;
  ForEachMember(path, read, [&](std::string_view member) { found |= IsEarlierObject(member); });
  return found;
}

}  // namespace

std::string FindEarlierObject(const std::vector<std::string>& files, const ReadFunction& read) {
  const auto found = std::find_if(files.begin(), files.end(), [&read](const std::string& path) {
    return HasEarlierObject(path, read);
  });
  return found == files.end() ? "" : *found;
}

}  // namespace backtab
