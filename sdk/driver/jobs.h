// The commands that clang would run, as `clang -###` lists them.
//
// The driver runs them itself. It can then edit the linker's arguments when all inputs are known,
// and it can use a clang that cannot start processes.

#ifndef BACKTAB_SDK_DRIVER_JOBS_H_
#define BACKTAB_SDK_DRIVER_JOBS_H_

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace backtab {

// A program and its arguments.
using Job = std::vector<std::string>;

// Runs a job and returns its status. Its standard error goes to the file `messages`, if that is
// not empty.
using JobRunner = std::function<int(const Job& job, const std::string& messages)>;

struct JobList {
  std::vector<Job> jobs;
  // clang's own warnings and errors.
  std::string messages;
};

// Reads the standard error of `clang -###`. The messages include clang's version only if `verbose`.
JobList ParseJobs(std::string_view text, bool verbose);

// Moves the files that one job writes for a later one into `directory`.
void MoveIntermediateFiles(std::vector<Job>& jobs, const std::string& directory);

// The line that `clang -v` prints for a job.
std::string JobLine(const Job& job);

// The last part of a path, also of one from Windows.
std::string BaseName(std::string_view path);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_JOBS_H_
