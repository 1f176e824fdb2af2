#include "archive_needs.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>

#include "archives.h"
#include "earlier_objects.h"
#include "ir_text.h"
#include "jobs.h"
#include "object_file.h"
#include "system.h"

namespace backtab {
namespace {

// A directory may also have libraries of the build machine.
bool IsLinkableArchive(const std::string& path) {
  if (!IsFile(path)) return false;
  bool has_object = false;
  ForEachMember(path, ReadFile, [&has_object](std::string_view member) {
    has_object = has_object || IsBitcode(member) || ReadObject(member).has_value();
  });
  return has_object && FindEarlierObject({path}, ReadFile).empty();
}

}  // namespace

std::vector<std::string> ReadArchiveNeeds(const std::string& path) {
  if (!path.ends_with(".a")) return {};
  const std::filesystem::path real_path = RealPath(path).value_or(path);
  const std::string list = ReadFile(real_path.string() + ".needs").value_or("");
  std::vector<std::string> needs;
  for (std::string_view text = list; !text.empty();)
    needs.push_back((real_path.parent_path() / TakeTextLine(text)).string());
  return needs;
}

std::vector<std::string> MissingArchives(const std::vector<std::string>& users,
                                         const std::vector<std::string>& inputs,
                                         const std::vector<std::string>& directories) {
  std::set<std::string> names;
  for (const std::string& input : inputs) names.insert(BaseName(input));
  std::vector<std::string> missing;
  for (const std::string& user : users) {
    for (const std::string& needed : ReadArchiveNeeds(user)) {
      const std::string name = BaseName(needed);
      if (!names.insert(name).second) continue;
      const auto directory = std::ranges::find_if(
          directories, [&name](const std::string& each) { return IsLinkableArchive(each + name); });
      const std::string path = directory == directories.end() ? needed : *directory + name;
      // The program may use nothing of an archive that has been removed.
      if (IsFile(path)) missing.push_back(path);
    }
  }
  return missing;
}

}  // namespace backtab
