#include "raft-sim/explore.h"

#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <limits>
#include <new>
#include <utility>
#include <vector>

#include "raft-core/check.h"

namespace raft::sim {
namespace {

// Runs in a process of its own; returns all it printed. Without a failure that is the trace, if
// wanted, or nothing.
std::string RunApart(const SimulationOptions& options, bool traced) {
  int ends[2];
  RAFT_CHECK(pipe(ends) == 0, "no pipe");
  const pid_t child = fork();
  RAFT_CHECK(child >= 0, "no process");
  if (child == 0) {
    // A broken invariant of the library is reported there.
    dup2(ends[1], STDERR_FILENO);
    const auto print = [](std::string_view line) {
      const std::string text = Cat(line, "\n");
      const ssize_t written = write(STDERR_FILENO, text.data(), text.size());
      if (written < 0) _exit(1);
    };
    Trace trace(traced ? Trace::Sink(print) : nullptr);
    Simulation simulation(options, &trace);
    while (simulation.Step()) {
    }
    if (!traced && !simulation.violation().empty()) print(simulation.violation());
    _exit(0);
  }
  close(ends[1]);
  std::string output;
  char buffer[4096];
  for (ssize_t size; (size = read(ends[0], buffer, sizeof buffer)) > 0;) {
    output.append(buffer, static_cast<size_t>(size));
  }
  close(ends[0]);
  int status = 0;
  waitpid(child, &status, 0);
  if (output.empty() && status != 0) output = Cat("ended with status ", status, "\n");
  return output;
}

std::string ViolationOf(const SimulationOptions& options) {
  const std::string output = RunApart(options, false);
  return output.substr(0, output.find('\n'));
}

std::string EndOfTrace(const SimulationOptions& options) {
  constexpr int kLines = 60;
  const std::string trace = RunApart(options, true);
  size_t begin = trace.size();
  for (int lines = 0; lines < kLines && begin > 1; ++lines) {
    begin = trace.rfind('\n', begin - 2) + 1;
  }
  return trace.substr(begin);
}

}  // namespace

std::optional<Finding> FindFailure(const Exploration& exploration) {
  constexpr uint64_t kNone = std::numeric_limits<uint64_t>::max();
  // Seen by all processes. Lower seeds are still run when a higher one has failed, so that the
  // result does not depend on who was faster.
  void* const shared = mmap(nullptr, sizeof(std::atomic<uint64_t>), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  RAFT_CHECK(shared != MAP_FAILED, "no shared memory");
  auto* const failed = new (shared) std::atomic<uint64_t>(kNone);
  const auto draw = [&](uint64_t seed) {
    return DrawOptions(seed, exploration.nodes, exploration.scenario);
  };
  const uint64_t end = exploration.first_seed + exploration.seeds;
  std::vector<pid_t> workers;
  for (uint64_t job = 0; job < exploration.jobs; ++job) {
    const pid_t worker = fork();
    RAFT_CHECK(worker >= 0, "no process");
    if (worker > 0) {
      workers.push_back(worker);
      continue;
    }
    for (uint64_t seed = exploration.first_seed + job; seed < std::min(end, failed->load());
         seed += exploration.jobs) {
      const std::string violation = ViolationOf(draw(seed));
      if (violation.empty() || violation.find(exploration.symptom) == std::string::npos) continue;
      uint64_t lowest = failed->load();
      while (seed < lowest && !failed->compare_exchange_weak(lowest, seed)) {
      }
    }
    _exit(0);
  }
  for (const pid_t worker : workers) {
    int status = 0;
    waitpid(worker, &status, 0);
    // Seeds that were not run are not well.
    RAFT_CHECK(status == 0, "a worker ended with status ", status);
  }
  const uint64_t seed = failed->load();
  munmap(shared, sizeof(std::atomic<uint64_t>));
  if (seed == kNone) return std::nullopt;
  const SimulationOptions options = draw(seed);
  return Finding{options, ViolationOf(options)};
}

Finding Shorten(Finding finding) {
  const auto still_fails = [&finding](SimulationOptions options) {
    std::string violation = ViolationOf(options);
    if (violation.empty()) return false;
    finding = {std::move(options), std::move(violation)};
    return true;
  };
  // Takes out ever smaller parts, and single actions until each is needed.
  size_t part = finding.options.actions.size();
  bool shortened = false;
  do {
    part = std::max<size_t>(part / 2, 1);
    shortened = false;
    for (size_t end = finding.options.actions.size(); end > 0; end -= std::min(end, part)) {
      SimulationOptions shorter = finding.options;
      const auto last = shorter.actions.begin() + static_cast<std::ptrdiff_t>(end);
      shorter.actions.erase(last - static_cast<std::ptrdiff_t>(std::min(end, part)), last);
      shortened |= still_fails(std::move(shorter));
    }
  } while (part > 1 || shortened);
  return finding;
}

std::string Report(const Finding& finding, const Finding& shorter) {
  return Cat("seed ", finding.options.seed, " fails: ", finding.violation, "\n",
             shorter.options.actions.size(), " of its ", finding.options.actions.size(),
             " actions are enough: ", shorter.violation, "\nthe end of the trace:\n",
             EndOfTrace(shorter.options));
}

std::string Command(const SimulationOptions& options) {
  std::string actions;
  for (const Action& action : options.actions) actions += ToText(action) + ";";
  const char* const unloaded = options.starts_fail ? "starts" : "calm";
  return Cat("simulate --seed ", options.seed, " --nodes ", options.nodes, " --scenario ",
             options.loaded ? "load" : unloaded, " --actions '", actions, "'");
}

}  // namespace raft::sim
