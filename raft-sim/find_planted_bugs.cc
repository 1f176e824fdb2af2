// find_planted_bugs [SEEDS [TEXT]]: plants one bug after the other in the library, or those whose
// names contain the text, and runs up to so many seeds until one goes wrong. The exit status is 0
// if every bug was found. With a text it also shows how the bug comes out.
//
// Without SEEDS it begins with a seed that found the bug before, which takes a moment.
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <optional>

#include "raft-core/planted_bug.h"
#include "raft-sim/arguments.h"
#include "raft-sim/explore.h"

namespace {

using raft::Bug;

constexpr struct {
  Bug bug;
  // A seed that finds the bug. A change to how seeds choose faults may require another one.
  uint64_t seed;
  const char* name;
  const char* scenario = "everything";
  // Part of what has to be reported, if any failure will not do.
  const char* symptom = "";
} kBugs[] = {
    {Bug::kSecondVote, 2, "votes again in a term"},
    {Bug::kVoteForShortLog, 2, "votes for candidates that lack entries"},
    {Bug::kForgottenVote, 1, "restarts without its vote"},
    {Bug::kEarlyPromise, 1, "answers before term, vote and entries are durable"},
    {Bug::kOldTermByCounting, 1438, "commits entries of earlier terms by counting"},
    {Bug::kUncheckedRead, 237, "reads as leader without asking whether it still is one"},
    {Bug::kReadInNewTerm, 361, "reads as leader before it knows how far others committed"},
    {Bug::kTruncatedByOldNews, 1, "cuts off entries because of a late message"},
    {Bug::kOneMajority, 29'867, "in a joint configuration elects by the new voters alone"},
    {Bug::kAppliedTwice, 2, "applies a repeated command again"},
    {Bug::kLaterState, 1, "saves what was applied since the snapshot was begun"},
    {Bug::kLogNotKept, 2, "drops the log that a follower needs after a snapshot", "load-absences",
     "endless catch-up"},
    {Bug::kSnapshotPerChange, 1, "makes a snapshot after each membership change", "load-absences",
     "storm of snapshots"},
};

constexpr char kUsage[] =
    "usage: find_planted_bugs [SEEDS [TEXT]]\n"
    "\n"
    "Tests the simulator: enables known Raft bugs one at a time, and runs seeds\n"
    "until each bug is detected.\n"
    "\n"
    "Example:\n"
    "  find_planted_bugs 1000 'votes again'\n"
    "\n"
    "Arguments:\n"
    "  SEEDS  most seeds to run per bug (default: a known seed, then up to 30000)\n"
    "  TEXT   run only bugs whose names contain TEXT, and show how they fail\n"
    "\n"
    "Exit status: 0 if all bugs are found, 1 if one is not, 2 on a usage error.\n"
    "Documentation: docs/guide/raft.md\n";

}  // namespace

int main(int argc, char** argv) {
  if (argc > 1 && std::strcmp(argv[1], "--help") == 0) {
    std::fputs(kUsage, stdout);
    return 0;
  }
  raft::sim::Exploration exploration;
  exploration.seeds = 30'000;
  if (argc > 1 &&
      !raft::sim::ReadNumber("find_planted_bugs", argv[1], 1, UINT32_MAX, &exploration.seeds)) {
    return 2;
  }
  if (argc > 3) {
    std::fprintf(stderr, "unexpected argument '%s'; put quotes around several words\n", argv[3]);
    return 2;
  }
  exploration.jobs = static_cast<uint64_t>(std::max(sysconf(_SC_NPROCESSORS_ONLN), 1L));
  int status = 0;
  bool chosen = false;
  for (const auto& [bug, seed, name, scenario, symptom] : kBugs) {
    if (argc > 2 && std::strstr(name, argv[2]) == nullptr) continue;
    chosen = true;
    raft::planted_bug = bug;
    raft::sim::Exploration known;
    known.first_seed = seed;
    known.scenario = exploration.scenario = scenario;
    known.symptom = exploration.symptom = symptom;
    std::optional<raft::sim::Finding> finding;
    if (argc == 1) finding = FindFailure(known);
    if (!finding.has_value()) finding = FindFailure(exploration);
    if (finding.has_value()) {
      std::printf("%-60s seed %5llu: %s\n", name,
                  static_cast<unsigned long long>(finding->options.seed),
                  finding->violation.c_str());
    } else {
      std::printf("%-60s not found\n", name);
      status = 1;
    }
    if (finding.has_value() && argc > 2) {
      std::fputs(Report(*finding, Shorten(*finding)).c_str(), stdout);
    }
    std::fflush(stdout);
  }
  if (!chosen) {
    std::fprintf(stderr, "no bug has '%s' in its name; omit the text to run all bugs\n", argv[2]);
    return 2;
  }
  return status;
}
