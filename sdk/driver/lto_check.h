// Checks the code that the linker generates with link-time optimization, where the driver cannot
// edit it. Inlining across files can produce code that LLVM gets wrong.
//
// The linker keeps each object that it generates, with the optimized IR from which it has made it.
// If that needs a repair, the link is repeated without optimization: each file's own IR has been
// checked when it was compiled (compile_steps.h).

#ifndef BACKTAB_SDK_DRIVER_LTO_CHECK_H_
#define BACKTAB_SDK_DRIVER_LTO_CHECK_H_

#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "configuration.h"
#include "jobs.h"

namespace backtab {

// Whether any of these objects and archives needs link-time optimization.
bool HasBitcode(const std::vector<std::string>& files);

// Whether the linker's map names an object as it names those of link-time optimization.
bool MayHaveCodeOfLto(std::string_view link_map);

class CheckedLinker {
 public:
  // `directory` is for temporary files.
  CheckedLinker(Configuration configuration, std::string directory, JobRunner run)
      : configuration_(std::move(configuration)),
        directory_(std::move(directory)),
        run_(std::move(run)) {}

  // Runs the linker's `command`, like a JobRunner. Fails, and removes the output, unless all
  // generated code is seen to be right.
  int Link(Job command, const std::string& messages);

 private:
  // Returns the cause and the remedy, or "".
  std::string FindProblem();
  std::string ProblemOfObject(std::string_view object);

  Configuration configuration_;
  std::string directory_;
  JobRunner run_;
  // The driver may link a program several times.
  bool optimizes_ = true;
  std::set<std::string> good_modules_;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_LTO_CHECK_H_
