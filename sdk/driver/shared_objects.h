// Shared objects on a system where a program is one file.
//
// -shared makes a relocatable object. Shared objects among its inputs are not copied into it, but
// recorded, so that a program has one instance of each. A program can be linked with a shared
// object as with any other object, or take it as a module for dlopen(); see dlopen_modules.h.

#ifndef BACKTAB_SDK_DRIVER_SHARED_OBJECTS_H_
#define BACKTAB_SDK_DRIVER_SHARED_OBJECTS_H_

#include <filesystem>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "archives.h"
#include "configuration.h"
#include "shared_archive_link.h"

namespace backtab {

// One call of the linker.
class SharedObjectLink {
 public:
  using WriteFunction = std::function<bool(const std::string& path, std::string_view content)>;

  // `libraries` are the toolchain's own directories; `temporary` is one for generated files.
  SharedObjectLink(const Configuration& configuration, std::vector<std::string> libraries,
                   std::filesystem::path temporary, ReadFunction read, WriteFunction write);

  // Turns the linker's arguments into ones that wasm-ld understands. Returns a problem, or "".
  std::string Prepare(std::vector<std::string>& arguments);
  // After wasm-ld has failed: leaves out the members of shared archives that the program does not
  // use, and whose constructors cannot be linked. `links` runs wasm-ld again, and says whether it
  // has succeeded. Returns a warning for each, or none if the link fails without them too.
  std::vector<std::string> LeaveOutBrokenMembers(
      const std::function<bool(const std::string& messages)>& links);
  // After wasm-ld has succeeded. Returns a problem, or "".
  std::string Finish() const;

 private:
  std::string FindLibrary(std::string_view name, bool prefer_shared) const;
  std::optional<std::vector<std::string>> NeededBy(const std::string& path) const;
  void PrepareSharedObject(std::vector<std::string>& arguments);
  void AddSharedLibraries(std::vector<std::string>& arguments) const;
  void AddNeededArchives(std::vector<std::string>& arguments) const;
  std::string WithoutStaticLibraries(const std::string& path);
  std::string AddSharedArchives(std::vector<std::string>& arguments);
  bool Require(std::span<const std::string> members, bool is_required);
  std::string AsModule(const std::string& option, const std::vector<std::string>& arguments);
  void AddLandingPadContext(std::vector<std::string>& arguments) const;
  bool CompileGenerated(const std::string& object, std::string_view source) const;
  std::string AddModules(std::vector<std::string>& arguments);

  const Configuration& configuration_;
  const std::vector<std::string> libraries_;
  const std::filesystem::path temporary_;
  const ReadFunction read_;
  const WriteFunction write_;
  std::vector<std::string> directories_;  // of -L
  // The output and its dependencies, if that is a shared object.
  std::string shared_object_;
  std::vector<std::string> needed_;
  std::vector<std::string> modules_;  // for dlopen()
  std::vector<LibraryConstructor> constructors_;
  int copies_ = 0;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_SHARED_OBJECTS_H_
