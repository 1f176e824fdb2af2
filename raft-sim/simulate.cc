// simulate: runs one simulated cluster and prints its trace, or shows it to a program step by step.
#include <getopt.h>

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "raft-sim/arguments.h"
#include "raft-sim/recording.h"
#include "raft-sim/simulation.h"

namespace {

using namespace raft::sim;

constexpr char kUsage[] =
    "usage: simulate [OPTION]...\n"
    "\n"
    "Runs one Raft cluster in virtual time, and prints its trace and the trace's\n"
    "hash. The same options always give the same trace.\n"
    "\n"
    "Examples:\n"
    "  simulate --seed 7 --scenario partitions\n"
    "  simulate --scenario calm --actions '1500 kill 2 0 400; 1700 heal 0 0 0'\n"
    "\n"
    "Options:\n"
    "  --seed N         random seed (default: 1)\n"
    "  --nodes N        number of nodes (default: chosen by the seed)\n"
    "  --scenario NAME  faults to inject: calm, starts, crashes, partitions,\n"
    "                   weather, disks, members or everything (default); with\n"
    "                   sustained load: load, load-absences or load-everything\n"
    "  --active MS      duration of the workload and the faults (default: 4000)\n"
    "  --actions TEXT   more faults, separated by semicolons; each has the form\n"
    "                   'TIME_MS KIND NODE VALUE DURATION_MS' (raft-sim/action.h)\n"
    "  --quiet          print only the last line\n"
    "  --record         print every event as JSON\n"
    "  --help           print this help\n"
    "\n"
    "Exit status: 0 if all checks pass, 1 if one fails, 2 on a usage error. With\n"
    "--record, a failed check is reported in the JSON and the status is 0.\n"
    "Documentation: docs/guide/raft.md\n";

// A day: plans grow with it.
constexpr uint64_t kMostActiveMs = 24 * 60 * 60 * 1000;

int Refuse(const std::string& reason) {
  std::fprintf(stderr, "%s%s", reason.c_str(), kUsage);
  return 2;
}

int Run(const SimulationOptions& options, bool quiet) {
  // When a broken invariant of the library ends the program, its last lines count most.
  std::setvbuf(stdout, nullptr, _IOLBF, BUFSIZ);
  Trace trace(quiet ? Trace::Sink() : [](std::string_view line) {
    std::printf("%.*s\n", static_cast<int>(line.size()), line.data());
  });
  Simulation simulation(options, &trace);
  while (simulation.Step()) {
  }
  std::printf("trace %016llx: %s\n", static_cast<unsigned long long>(trace.hash()),
              simulation.violation().empty() ? "all well" : simulation.violation().c_str());
  return simulation.violation().empty() ? 0 : 1;
}

}  // namespace

int main(int argc, char** argv) {
  uint64_t seed = 1;
  uint64_t nodes = 0;
  uint64_t active_ms = kActiveMs;
  std::string scenario = "everything";
  std::vector<Action> actions;
  bool quiet = false;
  bool record = false;
  const option options[] = {{"seed", required_argument, nullptr, 's'},
                            {"nodes", required_argument, nullptr, 'n'},
                            {"scenario", required_argument, nullptr, 'c'},
                            {"active", required_argument, nullptr, 'm'},
                            {"actions", required_argument, nullptr, 'a'},
                            {"quiet", no_argument, nullptr, 'q'},
                            {"record", no_argument, nullptr, 'r'},
                            {"help", no_argument, nullptr, 'h'},
                            {nullptr, 0, nullptr, 0}};
  for (int option; (option = getopt_long(argc, argv, "", options, nullptr)) != -1;) {
    bool understood = option != '?';
    if (!understood) SuggestOption(argv[optind - 1], options);
    if (option == 's') understood = ReadNumber("--seed", optarg, 0, UINT64_MAX, &seed);
    if (option == 'n') understood = ReadNumber("--nodes", optarg, 1, kMostFirstNodes, &nodes);
    if (option == 'm') understood = ReadNumber("--active", optarg, 0, kMostActiveMs, &active_ms);
    if (option == 'c') scenario = optarg;
    if (option == 'q') quiet = true;
    if (option == 'r') record = true;
    if (option == 'a' && !ParseActions(optarg, &actions))
      return Refuse("--actions takes 'TIME_MS KIND NODE VALUE DURATION_MS; ...'\n");
    if (option == 'h') {
      std::fputs(kUsage, stdout);
      return 0;
    }
    if (!understood) return Refuse("");
  }
  if (optind < argc) return Refuse(std::string("unexpected argument '") + argv[optind] + "'\n");
  if (const raft::Status known = CheckScenario(scenario); !known.ok()) {
    return Refuse(known.message() + "\n");
  }
  SimulationOptions drawn = DrawOptions(seed, nodes, scenario, active_ms);
  drawn.actions.insert(drawn.actions.end(), actions.begin(), actions.end());
  if (!record) return Run(drawn, quiet);
  Record(drawn, [](const std::string& line) { std::puts(line.c_str()); });
  return 0;
}
