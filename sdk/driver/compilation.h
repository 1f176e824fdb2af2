// Runs one of clang's jobs in stages, between which the driver holds the module as textual IR.
//
// A compilation fails if clang does not stop where it was told to. After a failure, it does nothing
// more. A copy continues from the same stage, so another way can be tried.

#ifndef BACKTAB_SDK_DRIVER_COMPILATION_H_
#define BACKTAB_SDK_DRIVER_COMPILATION_H_

#include <cstdint>
#include <string>
#include <utility>

#include "compile_job.h"
#include "jobs.h"

namespace backtab {

enum class Stage : std::uint8_t {
  kInput,
  kUnoptimized,
  kOptimized,
  // The back end has turned setjmp and `indirectbr` into ordinary control flow.
  kBranchesExpanded,
  // Only the preparation of exception handlers precedes instruction selection.
  kLowered,
};

class Compilation {
 public:
  // `directory` is for temporary files.
  Compilation(CompileJob job, std::string directory, JobRunner run)
      : job_(std::move(job)), directory_(std::move(directory)), run_(std::move(run)) {}

  // Does nothing if the module has reached that stage.
  void RunUntil(Stage stage);
  // Runs only the passes that turn coroutines into functions. The module stays unoptimized.
  void SplitCoroutines();
  // Runs the remaining stages, and writes the job's output.
  void Finish(const Job& more_options = {});

  // A compilation with the same options, whose input is this file of optimized IR.
  Compilation OfOptimizedIr(const std::string& path) const;

  // The job that goes from the present stage to `stage`.
  CompileJob StepTo(Stage stage) const;

  CompileJob& job() { return job_; }
  std::string& module() { return module_; }
  int status() const { return status_; }
  // What clang has printed while it read the input, and afterwards. Warnings in the latter lack
  // their places and ignore the source's pragmas, so they are never errors.
  const std::string& input_messages() const { return input_messages_; }
  std::string& later_messages() { return later_messages_; }

 private:
  CompileJob NextStep() const;
  void Run(const CompileJob& step);
  void TakeModule(const CompileJob& step);
  void Fail(const std::string& message);

  CompileJob job_;
  std::string directory_;
  JobRunner run_;
  Stage stage_ = Stage::kInput;
  std::string module_;
  int status_ = 0;
  std::string input_messages_;
  std::string later_messages_;
};

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_COMPILATION_H_
