#include "raft-wasm/node/settings.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <type_traits>
#include <utility>
#include <vector>

#include "raft-core/text.h"
#include "raft-wasm/node/config_file.h"
#include "raft-wasm/redis/text.h"

namespace raftd {
namespace {

using raft::Cat;
using raft::Status;

constexpr std::array<std::string_view, 4> kLevelNames = {"debug", "info", "warning", "error"};

std::vector<std::string_view> SplitAtCommas(std::string_view text) {
  std::vector<std::string_view> items;
  while (!text.empty()) {
    const std::string_view item = text.substr(0, text.find(','));
    text.remove_prefix(std::min(item.size() + 1, text.size()));
    items.push_back(TrimBlanks(item));
  }
  return items;
}

// ParseValue and PrintValue are inverses, for each type of setting.

Status ParseValue(std::string_view text, bool* on) {
  const std::optional<bool> value = ParseBoolean(text);
  if (!value.has_value()) return InvalidOption(Cat("'", text, "' is not yes or no"));
  *on = *value;
  return Status::Ok();
}
std::string PrintValue(bool on) { return on ? "yes" : "no"; }

Status ParseValue(std::string_view text, std::string* value) {
  if (text.empty()) return InvalidOption("the value is empty");
  *value = text;
  return Status::Ok();
}
std::string PrintValue(const std::string& value) { return value; }

Status ParseValue(std::string_view text, raft::NodeId* id) {
  uint64_t number = 0;
  if (!ParseNumber(text, ~uint64_t{0}, &number) || !raft::IsNode(raft::NodeId(number))) {
    return InvalidOption(Cat("'", text, "' is not the id of a node; use a positive integer"));
  }
  *id = raft::NodeId(number);
  return Status::Ok();
}
std::string PrintValue(raft::NodeId id) { return id == raft::kNoNode ? "" : Cat(id.value()); }

Status ParseValue(std::string_view text, Endpoint* endpoint) {
  return ParseEndpoint(text, endpoint);
}
std::string PrintValue(const Endpoint& endpoint) {
  return endpoint.empty() ? "" : endpoint.ToString();
}

Status ParseValue(std::string_view text, std::map<raft::NodeId, Endpoint>* peers) {
  peers->clear();
  for (const std::string_view peer : SplitAtCommas(text)) {
    const size_t equals = peer.find('=');
    if (equals == std::string_view::npos) {
      return InvalidOption(Cat("'", peer, "' is not ID=HOST:PORT, as in 1=10.0.0.1:7000"));
    }
    raft::NodeId id;
    Endpoint endpoint;
    Status status = ParseValue(TrimBlanks(peer.substr(0, equals)), &id);
    if (status.ok()) status = ParseValue(TrimBlanks(peer.substr(equals + 1)), &endpoint);
    if (!status.ok()) return status;
    if (!peers->emplace(id, endpoint).second) {
      return InvalidOption(Cat("node ", id.value(), " is listed twice; give each node its own id"));
    }
  }
  return Status::Ok();
}
std::string PrintValue(const std::map<raft::NodeId, Endpoint>& peers) {
  std::string text;
  for (const auto& [id, endpoint] : peers) {
    text += Cat(text.empty() ? "" : ",", id.value(), "=", endpoint.ToString());
  }
  return text;
}

Status ParseValue(std::string_view text, raft::LogLevel* level) {
  const std::string name =
      redis::EqualIgnoringCase(text, "warn") ? "warning" : redis::Lowercase(text);
  const auto index = std::find(kLevelNames.begin(), kLevelNames.end(), name) - kLevelNames.begin();
  if (index == std::ssize(kLevelNames)) {
    return InvalidOption(Cat("'", text, "' is not debug, info, warning or error"));
  }
  *level = static_cast<raft::LogLevel>(index);
  return Status::Ok();
}
std::string PrintValue(raft::LogLevel level) {
  return std::string(kLevelNames.at(static_cast<size_t>(level)));
}

// An IPv6 address may have brackets or not.
Status ParseHost(std::string_view text, std::string* host) {
  Endpoint endpoint;
  const bool is_bare_ipv6 = std::count(text.begin(), text.end(), ':') > 1 && text.front() != '[';
  if (!ParseEndpoint(is_bare_ipv6 ? Cat("[", text, "]:1") : Cat(text, ":1"), &endpoint).ok()) {
    return InvalidOption(Cat("'", text, "' is not one host name or IP address without a port"));
  }
  *host = endpoint.host;
  return Status::Ok();
}

Status ParseValue(std::string_view text, std::vector<std::string>* hosts) {
  hosts->clear();
  for (const std::string_view host : SplitAtCommas(text)) {
    if (Status status = ParseHost(host, &hosts->emplace_back()); !status.ok()) return status;
  }
  return Status::Ok();
}
std::string PrintValue(const std::vector<std::string>& hosts) {
  std::string text;
  for (const std::string& host : hosts) text += Cat(text.empty() ? "" : ",", host);
  return text;
}

// The units of redis.conf, where k is 1000 and kb is 1024, and the unambiguous kib.
Status ParseSize(std::string_view text, uint64_t min, uint64_t max, uint64_t* bytes) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  const std::string unit = redis::Lowercase(TrimBlanks(text.substr(digits.size())));
  uint64_t factor = unit.empty() || unit == "b" ? 1 : 0;
  uint64_t decimal = 1;
  uint64_t binary = 1;
  for (const std::string_view prefix : {"k", "m", "g"}) {
    decimal *= 1000;
    binary *= 1024;
    if (unit == prefix) factor = decimal;
    if (unit == Cat(prefix, "b") || unit == Cat(prefix, "ib")) factor = binary;
  }
  uint64_t count = 0;
  if (factor == 0 || !ParseNumber(digits, max / factor, &count) || count * factor < min) {
    return InvalidOption(Cat("'", text, "' is not a size from ", min, " to ", max,
                             " bytes; use a whole number and k, kb, m, mb, g or gb, as in 512mb"));
  }
  *bytes = count * factor;
  return Status::Ok();
}

template <auto kField>
constexpr SettingCodec kValue = {
    [](std::string_view text, Options* options) { return ParseValue(text, &(options->*kField)); },
    [](const Options& options) { return PrintValue(options.*kField); }};

template <auto kField>
constexpr SettingCodec kHost = {
    [](std::string_view text, Options* options) { return ParseHost(text, &(options->*kField)); },
    kValue<kField>.print};

template <auto kField, uint64_t kMin, uint64_t kMax>
constexpr SettingCodec kNumber = {
    [](std::string_view text, Options* options) {
      uint64_t number = 0;
      if (!ParseNumber(text, kMax, &number) || std::cmp_less(number, kMin)) {
        return InvalidOption(Cat("'", text, "' is not a number from ", kMin, " to ", kMax));
      }
      options->*kField = static_cast<std::remove_reference_t<decltype(options->*kField)>>(number);
      return Status::Ok();
    },
    [](const Options& options) { return Cat(options.*kField); }};

template <auto kField, uint64_t kMin, uint64_t kMax>
constexpr SettingCodec kSize = {[](std::string_view text, Options* options) {
                                  return ParseSize(text, kMin, kMax, &(options->*kField));
                                },
                                [](const Options& options) { return Cat(options.*kField); }};

constexpr std::string_view kCommon = "Common options";
constexpr std::string_view kMembership = "Membership";
constexpr std::string_view kSecurity = "Security";
constexpr std::string_view kAdvanced = "Advanced options";

constexpr auto kAllSettings = std::to_array<Setting>({
    {kCommon, "id", "N",
     "This node's id, a positive integer. Never reuse an id, not even for a node that lost its "
     "disk.",
     kValue<&Options::id>},
    {kCommon, "peers", "1=HOST:PORT,...",
     "The initial members of a new cluster, with their peer ports. Use the same list on each.",
     kValue<&Options::peers>},
    {kCommon, "data", "DIR", "The directory for the log, the vote and snapshots.",
     kValue<&Options::data>},
    {kCommon, "client", "PORT", "The port for Redis clients.",
     kNumber<&Options::client_port, 1, UINT16_MAX>},
    {kCommon, "http", "PORT",
     "The port for /status, /metrics, /health, /events and /recording. 0 turns HTTP off.",
     kNumber<&Options::http_port, 0, UINT16_MAX>},
    {kCommon, "bind", "HOST",
     "The address that all three ports listen on. By default, the host of this node's address.",
     kHost<&Options::bind>},
    {kCommon, "log-level", "LEVEL", "debug, info, warning or error.", kValue<&Options::log_level>},
    {kMembership, "join", "HOST:PORT",
     "Join a running cluster through the peer port of a member. Use it with --address and without "
     "--peers.",
     kValue<&Options::join>},
    {kMembership, "address", "HOST:PORT",
     "The address at which other nodes reach this one. By default, its entry in --peers. Set it "
     "when a node joins or has moved.",
     kValue<&Options::address>},
    {kMembership, "learner", "", "Join as a non-voting member, until RAFT.PROMOTE.",
     kValue<&Options::learner>},
    {kMembership, "cluster", "NAME", "The cluster's name. Nodes refuse peers with another name.",
     kValue<&Options::cluster>},
    {kMembership, "restore", "SOURCE",
     "Start a new cluster with the data of a backup file, or of a stopped node's directory. Give "
     "each node in --peers the same source and an empty --data directory. The cluster's name gets "
     "a suffix that keeps the old nodes out. To restore the same source again, change --cluster.",
     kValue<&Options::restore>},
    {kSecurity, "password-file", "FILE",
     "A file with the password that clients must send with AUTH or HELLO.",
     kValue<&Options::password_file>},
    {kSecurity, "peer-secret-file", "FILE",
     "A file with the secret that nodes use to authenticate each other. Use the same secret on "
     "all nodes.",
     kValue<&Options::peer_secret_file>},
    {kSecurity, "peer-bind", "HOST", "The address of the peer port. Overrides --bind.",
     kHost<&Options::peer_bind>},
    {kSecurity, "client-bind", "HOST", "The address of the client port. Overrides --bind.",
     kHost<&Options::client_bind>},
    {kSecurity, "http-bind", "HOST", "The address of the HTTP port. Overrides --bind.",
     kHost<&Options::http_bind>},
    {kSecurity, "http-allow-origin", "ORIGIN",
     "The origin whose pages may read the HTTP port (CORS), such as https://example.org, or * for "
     "all.",
     kValue<&Options::http_allow_origin>},
    {kSecurity, "recording-data", "",
     "Let /recording show messages that contain keys and values. /recording then checks the Host "
     "header. For demos and debugging.",
     kValue<&Options::recording_data>},
    {kSecurity, "http-allow-host", "NAME,...",
     "Host names that pass that check, besides localhost, IP addresses and this node's own name.",
     kValue<&Options::http_allow_hosts>},
    {kAdvanced, "redirect", "",
     "Make a follower answer MOVED instead of forwarding requests to the leader.",
     kValue<&Options::redirect>},
    {kAdvanced, "request-timeout-ms", "MS",
     "How long a request may wait for a leader or a majority.",
     kNumber<&Options::request_timeout_ms, 1, 3'600'000>},
    {kAdvanced, "max-clients", "N",
     "The maximum number of client connections. The limit on open files (ulimit -n) may lower it.",
     kNumber<&Options::max_clients, 1, 1'000'000>},
    {kAdvanced, "max-memory", "SIZE",
     "Above this memory use, such as 512mb or 2gb, commands that add data fail with OOM. 0 means "
     "no limit. A tab has at most 4 GiB.",
     kSize<&Options::max_memory, 0, uint64_t{1} << 60>},
    {kAdvanced, "snapshot-bytes", "SIZE", "Take a snapshot after the log has grown by this much.",
     kSize<&Options::snapshot_bytes, 1, uint64_t{1} << 40>},
    {kAdvanced, "tick-ms", "MS", "The heartbeat interval. Use the same value on all nodes.",
     kNumber<&Options::tick_ms, 1, 60'000>},
    {kAdvanced, "election-ticks", "N",
     "The election timeout is between N and 2N ticks. Use the same value on all nodes.",
     kNumber<&Options::election_ticks, 3, 10'000>},
    {kAdvanced, "pre-vote", "",
     "Check that an election can be won before starting it. Without this, a node that returns "
     "from a partition deposes the leader.",
     kValue<&Options::pre_vote>},
    {kAdvanced, "check-quorum", "",
     "Make a leader step down when it cannot reach a majority. Without this, it keeps accepting "
     "requests that time out.",
     kValue<&Options::check_quorum>},
});

std::string NormalizeName(std::string_view name) {
  std::string normal = redis::Lowercase(name);
  std::erase_if(normal, [](char c) { return c == '-' || c == '_'; });
  return normal;
}

}  // namespace

std::span<const Setting> AllSettings() { return kAllSettings; }

const Setting* FindSetting(std::string_view name) {
  const std::string wanted = NormalizeName(name);
  for (const Setting& setting : kAllSettings) {
    if (NormalizeName(setting.name) == wanted) return &setting;
  }
  return nullptr;
}

std::optional<bool> ParseBoolean(std::string_view text) {
  const std::string word = redis::Lowercase(text);
  if (word == "yes" || word == "true" || word == "on" || word == "1") return true;
  if (word == "no" || word == "false" || word == "off" || word == "0") return false;
  return std::nullopt;
}

Status InvalidOption(std::string message) {
  return Status(raft::StatusCode::kInvalidConfig, std::move(message));
}

}  // namespace raftd
