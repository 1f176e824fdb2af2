#include "raft-sim/action.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "raft-core/text.h"
#include "raft-sim/arguments.h"

namespace raft::sim {
namespace {

using Kind = Action::Kind;

// Programs in JavaScript hold no greater ones, and so many ms are still a time in us.
constexpr uint64_t kMostNumber = (uint64_t{1} << 53) - 1;

// What a kind is called, how often it is drawn next to others (0: only hands do it), and the range
// of its value.
struct Trait {
  Kind kind;
  std::string_view name;
  uint64_t weight;
  uint64_t least_value;
  uint64_t most_value;
  uint64_t most_duration_ms;
};

constexpr Trait kTraits[] = {
    {Kind::kKill, "kill", 6, 0, 0, 600},
    {Kind::kPowerLoss, "power-loss", 6, 0, 999, 600},
    {Kind::kTornWrite, "torn-write", 6, 0, 12, 600},
    {Kind::kPause, "pause", 4, 0, 0, 700},
    {Kind::kSkew, "skew", 3, 40, 250, 2000},
    {Kind::kStart, "start", 0, 0, 0, 0},
    {Kind::kShortReign, "short-reign", 8, 0, 150, 2500},
    {Kind::kFullDisk, "full-disk", 3, 0, 0, 900},
    {Kind::kDiskError, "disk-error", 3, 0, 12, 600},
    {Kind::kDamage, "damage", 2, 0, 999'999, 400},
    {Kind::kCut, "cut", 6, 1, 7, 900},
    {Kind::kIsolate, "isolate", 6, 0, 0, 900},
    {Kind::kSplit, "split", 6, 1, 126, 1200},
    {Kind::kLose, "lose", 3, 1, 40, 1500},
    {Kind::kRepeat, "repeat", 3, 1, 40, 1500},
    {Kind::kDelay, "delay", 4, 1, 250, 1500},
    {Kind::kHeal, "heal", 2, 0, 0, 0},
    {Kind::kTransfer, "transfer", 3, 0, 0, 0},
    {Kind::kCampaign, "campaign", 2, 0, 0, 0},
    {Kind::kMembership, "membership", 8, 0, 999, 0},
    {Kind::kRemove, "remove", 0, 0, 0, 0},
};

struct Scenario {
  std::string_view name;
  std::vector<Kind> kinds;
};

const std::vector<Scenario>& Scenarios() {
  static const std::vector<Scenario> scenarios = {
      // In a calm cluster nothing happens by itself; in the next, power may be lost again while a
      // node starts, as in all others.
      {"calm", {}},
      {"starts", {}},
      {"crashes",
       {Kind::kKill, Kind::kPowerLoss, Kind::kTornWrite, Kind::kPause, Kind::kDiskError,
        Kind::kShortReign}},
      {"partitions", {Kind::kCut, Kind::kIsolate, Kind::kSplit, Kind::kHeal}},
      {"weather", {Kind::kLose, Kind::kRepeat, Kind::kDelay, Kind::kSkew, Kind::kPause}},
      {"disks", {Kind::kFullDisk, Kind::kDiskError, Kind::kDamage, Kind::kTornWrite}},
      {"members", {Kind::kMembership, Kind::kTransfer, Kind::kCampaign, Kind::kKill}},
      {"everything", {}},
      // Under sustained load: without faults, with nodes that are absent, and with all faults too.
      {"load", {}},
      {"load-absences", {}},
      {"load-everything", {}},
  };
  return scenarios;
}

const Trait& TraitOf(Kind kind) {
  return *std::find_if(std::begin(kTraits), std::end(kTraits),
                       [&](const Trait& trait) { return trait.kind == kind; });
}

}  // namespace

std::string ToText(const Action& action) {
  return Cat(action.at_ms, " ", TraitOf(action.kind).name, " ", action.node, " ", action.value, " ",
             action.duration_ms);
}

bool ParseAction(std::string_view text, Action* action) {
  const auto word = [&text] {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    const std::string_view taken = text.substr(0, text.find(' '));
    text.remove_prefix(taken.size());
    return taken;
  };
  const auto number = [&word](uint64_t* value) {
    return ParseNumber(word(), 0, kMostNumber, value);
  };
  if (!number(&action->at_ms)) return false;
  const std::string_view name = word();
  const auto trait = std::find_if(std::begin(kTraits), std::end(kTraits),
                                  [&](const Trait& known) { return known.name == name; });
  if (trait == std::end(kTraits)) return false;
  action->kind = trait->kind;
  return number(&action->node) && number(&action->value) && number(&action->duration_ms) &&
         word().empty();
}

bool ParseActions(std::string_view text, std::vector<Action>* actions) {
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find_first_of(";\n"));
    text.remove_prefix(std::min(one.size() + 1, text.size()));
    if (one.find_first_not_of(' ') == std::string_view::npos) continue;
    Action action;
    if (!ParseAction(one, &action)) return false;
    actions->push_back(action);
  }
  return true;
}

Status CheckScenario(std::string_view name) {
  std::string reason = "unknown scenario; choose one of:";
  for (const Scenario& scenario : Scenarios()) {
    if (scenario.name == name) return Status::Ok();
    reason.append(" ").append(scenario.name);
  }
  return Status(StatusCode::kNotFound, std::move(reason));
}

bool DrawPlan(std::string_view scenario, uint64_t nodes, uint64_t active_ms, RandomSource* random,
              std::vector<Action>* actions) {
  const auto found = std::find_if(Scenarios().begin(), Scenarios().end(),
                                  [&](const Scenario& known) { return known.name == scenario; });
  if (found == Scenarios().end()) return false;
  std::vector<const Trait*> drawn;
  for (const Trait& trait : kTraits) {
    const auto& kinds = found->kinds;
    // Of everything each run has about half, as many faults at once hide what a few would show
    // (swarm testing).
    const bool in_use = scenario.ends_with("everything")
                            ? random->Below(2) == 0
                            : std::find(kinds.begin(), kinds.end(), trait.kind) != kinds.end();
    if (in_use) drawn.insert(drawn.end(), trait.weight, &trait);
  }
  if (drawn.empty()) return true;
  // Each run has a pace of its own: from one fault at a time to many.
  const uint64_t most_pause_ms = 50 + random->Below(500);
  for (uint64_t at_ms = 300; at_ms < active_ms; at_ms += 1 + random->Below(most_pause_ms)) {
    const Trait& trait = *drawn[random->Below(drawn.size())];
    Action action;
    action.at_ms = at_ms;
    action.kind = trait.kind;
    // The leader is hit as often as all others together.
    action.node = random->Below(2) == 0 ? 0 : 1 + random->Below(nodes);
    action.value = trait.least_value + random->Below(trait.most_value - trait.least_value + 1);
    action.duration_ms =
        trait.most_duration_ms == 0 ? 0 : 1 + random->Below(trait.most_duration_ms);
    actions->push_back(action);
  }
  return true;
}

}  // namespace raft::sim
