// explore: runs many simulated clusters, and reports the first that goes wrong.
#include <getopt.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>

#include "raft-sim/arguments.h"
#include "raft-sim/explore.h"

namespace {

using namespace raft::sim;

constexpr char kUsage[] =
    "usage: explore [OPTION]...\n"
    "\n"
    "Simulates one Raft cluster per seed. For the first seed that fails a check,\n"
    "prints a shortened list of faults and the command that reproduces the failure.\n"
    "\n"
    "Example:\n"
    "  explore --seeds 1000 --scenario crashes\n"
    "\n"
    "Options:\n"
    "  --seeds N        number of seeds to run (default: 1)\n"
    "  --first-seed N   seed to start with (default: 1)\n"
    "  --nodes N        number of nodes (default: chosen by the seed)\n"
    "  --scenario NAME  faults to inject: calm, starts, crashes, partitions,\n"
    "                   weather, disks, members or everything (default); with\n"
    "                   sustained load: load, load-absences or load-everything\n"
    "  --jobs N         parallel processes (default: the number of CPUs)\n"
    "  --help           print this help\n"
    "\n"
    "Exit status: 0 if all seeds pass, 1 if one fails, 2 on a usage error.\n"
    "Documentation: docs/guide/raft.md\n";

constexpr uint64_t kMostJobs = 1000;

int Refuse() {
  std::fputs(kUsage, stderr);
  return 2;
}

// simulate's option: getopt would take it for an abbreviation of --seeds, which means another
// thing.
bool IsOneSeed(std::string_view word) { return word == "--seed" || word.starts_with("--seed="); }

}  // namespace

int main(int argc, char** argv) {
  if (std::any_of(argv + 1, argv + argc, IsOneSeed)) {
    std::fputs("there is no --seed option: use --first-seed and --seeds, or simulate --seed\n",
               stderr);
    return Refuse();
  }
  Exploration exploration;
  exploration.jobs = static_cast<uint64_t>(std::max(sysconf(_SC_NPROCESSORS_ONLN), 1L));
  const option options[] = {{"seeds", required_argument, nullptr, 's'},
                            {"first-seed", required_argument, nullptr, 'f'},
                            {"nodes", required_argument, nullptr, 'n'},
                            {"scenario", required_argument, nullptr, 'c'},
                            {"jobs", required_argument, nullptr, 'j'},
                            {"help", no_argument, nullptr, 'h'},
                            {nullptr, 0, nullptr, 0}};
  for (int option; (option = getopt_long(argc, argv, "", options, nullptr)) != -1;) {
    bool understood = option != '?';
    if (!understood) SuggestOption(argv[optind - 1], options);
    const auto read = [&](const char* name, uint64_t least, uint64_t most, uint64_t* number) {
      understood = ReadNumber(name, optarg, least, most, number);
    };
    if (option == 's') read("--seeds", 1, UINT64_MAX, &exploration.seeds);
    if (option == 'f') read("--first-seed", 0, UINT64_MAX, &exploration.first_seed);
    if (option == 'n') read("--nodes", 1, kMostFirstNodes, &exploration.nodes);
    if (option == 'j') read("--jobs", 1, kMostJobs, &exploration.jobs);
    if (option == 'c') exploration.scenario = optarg;
    if (option == 'h') {
      std::fputs(kUsage, stdout);
      return 0;
    }
    if (!understood) return Refuse();
  }
  if (optind < argc) {
    std::fprintf(stderr, "unexpected argument '%s'\n", argv[optind]);
    return Refuse();
  }
  if (exploration.seeds > UINT64_MAX - exploration.first_seed) {
    std::fputs("--first-seed plus --seeds exceeds the largest seed\n", stderr);
    return Refuse();
  }
  if (const raft::Status known = CheckScenario(exploration.scenario); !known.ok()) {
    std::fprintf(stderr, "%s\n", known.message().c_str());
    return Refuse();
  }
  const std::optional<Finding> finding = FindFailure(exploration);
  if (finding.has_value()) {
    const Finding shorter = Shorten(*finding);
    std::fputs(Report(*finding, shorter).c_str(), stdout);
    // It lies beside this program.
    const std::string_view self = argv[0];
    const std::string directory(self.substr(0, self.rfind('/') + 1));
    std::printf("to reproduce: %s%s\n", directory.c_str(), Command(shorter.options).c_str());
    return 1;
  }
  std::printf("%llu seeds of scenario %s: all well\n",
              static_cast<unsigned long long>(exploration.seeds), exploration.scenario.c_str());
  return 0;
}
