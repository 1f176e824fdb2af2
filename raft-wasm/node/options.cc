#include "raft-wasm/node/options.h"

#include <libgen.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <cstdlib>
#include <set>

#include "raft-core/text.h"
#include "raft-storage/crc32c.h"
#include "raft-storage/posix_env.h"
#include "raft-storage/state_file.h"
#include "raft-wasm/node/config_file.h"
#include "raft-wasm/node/settings.h"
#include "raft-wasm/redis/resp.h"
#include "raft-wasm/redis/text.h"

namespace raftd {
namespace {

using raft::Cat;
using raft::Status;

constexpr size_t kTextWidth = 80;
constexpr std::string_view kBackupUsage =
    "raftd backup HOST:PORT FILE [--password-file FILE | --config FILE]";

struct SecretSource {
  std::string_view setting;
  const char* variable;
  std::string Options::* file;
  std::string Options::* value;
};
constexpr std::array<SecretSource, 2> kSecretSources = {{
    {"password-file", "RAFTD_PASSWORD", &Options::password_file, &Options::password},
    {"peer-secret-file", "RAFTD_PEER_SECRET", &Options::peer_secret_file, &Options::peer_secret},
}};

// The message for a name that is no setting. It leaves the value out, which may be a secret.
std::string UnknownSetting(std::string_view name) {
  const std::string lower = redis::Lowercase(name);
  std::string remedy = "raftd --help lists them";
  if (lower == "restore") remedy = "start each new node with --restore SOURCE";
  if (lower.ends_with("backup")) remedy = "run raftd backup HOST:PORT FILE";
  if (lower.ends_with("pass") || lower.ends_with("password") || lower.ends_with("secret")) {
    const SecretSource& source = kSecretSources.at(lower.ends_with("secret") ? 1 : 0);
    remedy = Cat("put it in a file for --", source.setting, ", or in ", source.variable);
  }
  return Cat("'", name, "' is not an option; ", remedy);
}

// Whether the node's files were created with the comment as a part of this line's value.
bool IsStoredWithComment(const ConfigLine& line, const Options& options) {
  if (line.name == "data") return access(line.value_with_comment.c_str(), F_OK) == 0;
  raft::StoredState state;
  return raft::ReadStateFile(raft::PosixEnv(), options.data, &state, nullptr).ok() &&
         state.identity.cluster == ClusterNumber(line.value_with_comment);
}

// The values of `data` and `cluster` are free text, and files exist in which " #" is a part of
// them. Reading it as a comment would start a node on an empty directory, where it breaks the
// promises that it has made. So it stays in the value if the node's files say so, and also if it
// looks like `disk #2` in a file that has no other trailing comment.
void KeepCommentsInValues(const std::string& path, const std::vector<ConfigLine>& lines,
                          const std::set<std::string_view>& given, Options* options) {
  const auto is_comment = [](const ConfigLine& line) {
    const std::string_view text = line.value_with_comment;
    const bool is_free_text = line.name == "data" || line.name == "cluster";
    return !text.empty() && (!is_free_text || !text.starts_with(line.value) ||
                             TrimBlanks(text.substr(line.value.size())).starts_with("# "));
  };
  const bool has_comments = std::any_of(lines.begin(), lines.end(), is_comment);
  // The directory comes first, since the cluster's name is checked against it.
  for (const std::string_view name : {"data", "cluster"}) {
    const Setting* const setting = FindSetting(name);
    const auto line = std::find_if(lines.rbegin(), lines.rend(), [setting](const ConfigLine& each) {
      return FindSetting(each.name) == setting;
    });
    if (given.contains(name) || line == lines.rend() || line->value_with_comment.empty()) continue;
    if (has_comments && !IsStoredWithComment(*line, *options)) continue;
    (name == "data" ? options->data : options->cluster) = line->value_with_comment;
    options->warnings.push_back(Cat(path, " line ", line->number, ": ", name, " is read as '",
                                    line->value_with_comment,
                                    "', including the #; put the value in quotes to confirm it"));
  }
}

// Leaves out the settings in `given`.
Status ParseFile(const std::string& path, const std::set<std::string_view>& given,
                 Options* options) {
  std::string text;
  if (Status status = ReadTextFile(path, &text); !status.ok()) return status;
  const std::vector<ConfigLine> lines = SplitConfig(text);
  for (const ConfigLine& line : lines) {
    const std::string place = Cat(path, " line ", line.number, ": ");
    const Setting* const setting = FindSetting(line.name);
    if (setting == nullptr) {
      // A lone word or line may be a secret, in a file that was given to the wrong option.
      const bool may_be_secret = line.value.empty() || lines.size() == 1;
      return InvalidOption(place + (may_be_secret
                                        ? "expected 'name = value', with a name from raftd --help"
                                        : UnknownSetting(line.name)));
    }
    if (given.contains(setting->name)) continue;
    const bool is_only_comment = line.value.empty() && !line.value_with_comment.empty();
    // KeepCommentsInValues decides what `cluster = #1` means.
    if (is_only_comment && (line.name == "data" || line.name == "cluster")) continue;
    const Status status = setting->codec.parse(line.value, options);
    if (!status.ok()) return InvalidOption(Cat(place, setting->name, ": ", status.message()));
  }
  KeepCommentsInValues(path, lines, given, options);
  return Status::Ok();
}

// An empty secret is an error: a variable that was set by mistake must not open the node.
Status ReadSecret(const SecretSource& source, Options* options) {
  const std::string& path = options->*source.file;
  std::string& secret = options->*source.value;
  if (!path.empty()) {
    const Status status = ReadTextFile(path, &secret);
    if (!status.ok()) return InvalidOption(Cat("--", source.setting, ": ", status.message()));
  } else if (const char* const value = std::getenv(source.variable)) {
    secret = value;
  } else {
    return Status::Ok();
  }
  secret.erase(secret.find_last_not_of("\r\n") + 1);
  const std::string origin = path.empty() ? source.variable : path;
  if (secret.empty()) {
    return InvalidOption(Cat(origin, " is empty; put the secret in it, or ",
                             path.empty() ? "unset it" : Cat("leave out --", source.setting)));
  }
  if (secret.find_first_of("\r\n") != std::string::npos) {
    return InvalidOption(Cat(origin, " has more than one line; it must contain only the secret"));
  }
  if (secret.size() > redis::kMaxUnauthenticatedBulkSize) {
    return InvalidOption(Cat(origin, " is longer than ", redis::kMaxUnauthenticatedBulkSize,
                             " bytes; use a shorter secret"));
  }
  return Status::Ok();
}

Status CheckPorts(const Options& options) {
  const std::array<Endpoint, 3> ports = {{
      {options.ListenHost(options.peer_bind), options.own_address().port},
      {options.ListenHost(options.client_bind), options.client_port},
      {options.ListenHost(options.http_bind), options.http_port},
  }};
  for (const Endpoint& port : ports) {
    if (std::count(ports.begin(), ports.end(), port) == 1) continue;
    return InvalidOption(Cat("two ports are the same (", port.port,
                             "); peers, clients and HTTP each need their own"));
  }
  return Status::Ok();
}

// Whether `path`, which need not exist, lies below `directory` once links are followed.
bool IsInside(std::string path, const std::string& directory) {
  const auto resolve = [](const std::string& name) {
    std::array<char, PATH_MAX> resolved = {};
    return realpath(name.c_str(), resolved.data()) == nullptr ? "" : Cat(resolved.data(), "/");
  };
  const std::string outer = resolve(directory);
  if (outer.empty()) return false;
  const std::string inner = resolve(path);
  if (!inner.empty()) return inner != outer && inner.starts_with(outer);
  return resolve(dirname(path.data())).starts_with(outer);
}

Status Check(const Options& options) {
  if (options.id == raft::kNoNode) {
    return InvalidOption("--id is missing; give this node a number, or see raftd --help");
  }
  if (options.data.empty()) {
    return InvalidOption("--data is missing; name a directory for this node's files");
  }
  if (options.own_address().empty()) {
    return InvalidOption(
        options.peers.empty()
            ? "--address is missing; give this node's HOST:PORT, or start a cluster with --peers"
            : Cat("--peers does not name node ", options.id.value(),
                  " itself; add it, or start it with --join and --address"));
  }
  if (!options.join.empty() && !options.peers.empty()) {
    return InvalidOption(
        "--join and --peers exclude each other; use --peers to start a cluster, --join to enter "
        "one");
  }
  if (!options.restore.empty() && !options.peers.contains(options.id)) {
    return InvalidOption(
        "--restore starts a new cluster, so --peers must name this node; a node that joins gets "
        "the data from the cluster, without --restore");
  }
  if (!options.restore.empty() && IsInside(options.data, options.restore)) {
    return InvalidOption("--data is inside the source of --restore; name a directory elsewhere");
  }
  if (options.recording_data && !options.password.empty()) {
    return InvalidOption(
        "--recording-data would show stored data over HTTP without the password; remove one of "
        "them");
  }
  return CheckPorts(options);
}

// Reads the arguments into *options, their names into *given, and that of --config into *file.
// Those that are not options go to *operands, or are refused if it is null.
Status ParseArguments(const std::vector<std::string>& arguments, Options* options,
                      std::set<std::string_view>* given, std::string* file,
                      std::vector<std::string>* operands) {
  for (size_t i = 0; i < arguments.size() && !options->help; ++i) {
    const std::string_view argument = arguments[i];
    if (argument == "--help" || argument == "-h" || argument == "--print-config") {
      (argument == "--print-config" ? options->print_config : options->help) = true;
      continue;
    }
    if (operands != nullptr && !argument.starts_with('-')) {
      operands->emplace_back(argument);
      continue;
    }
    const std::string_view name = argument.substr(0, argument.find('='));
    const Setting* const setting = name.starts_with("--") ? FindSetting(name) : nullptr;
    if (setting == nullptr && name != "--config") return InvalidOption(UnknownSetting(name));
    const std::string_view form = setting == nullptr ? "FILE" : setting->form;
    const bool has_next = i + 1 < arguments.size();
    std::string_view value = "yes";
    if (name.size() < argument.size()) {
      value = argument.substr(name.size() + 1);
    } else if (has_next && (!form.empty() || ParseBoolean(arguments[i + 1]).has_value())) {
      value = arguments[++i];
    } else if (!form.empty()) {
      return InvalidOption(Cat(name, " needs a value: ", name, " ", form));
    }
    if (setting == nullptr) {
      *file = value;
      continue;
    }
    given->insert(setting->name);
    const Status status = setting->codec.parse(value, options);
    if (!status.ok()) return InvalidOption(Cat(name, ": ", status.message()));
  }
  return Status::Ok();
}

// Reads `raftd backup HOST:PORT FILE`. Of a node's configuration, it uses only the password.
Status ParseBackupCommand(const std::vector<std::string>& arguments, Options* options) {
  std::set<std::string_view> given;
  std::string file;
  std::vector<std::string> operands;
  Status status = ParseArguments(arguments, options, &given, &file, &operands);
  if (!status.ok() || options->help) return status;
  const SecretSource& password = kSecretSources[0];
  if (operands.size() != 3 || operands[2].empty() || options->print_config ||
      given.size() > given.count(password.setting)) {
    return InvalidOption(Cat("usage: ", kBackupUsage));
  }
  options->backup_file = operands[2];
  status = ParseEndpoint(operands[1], &options->backup_node);
  if (status.ok() && !file.empty()) status = ParseFile(file, given, options);
  return status.ok() ? ReadSecret(password, options) : status;
}

// Breaks `text` into lines that begin with `prefix`.
std::string Wrap(std::string_view prefix, std::string_view text) {
  const size_t width = kTextWidth - prefix.size();
  std::string lines;
  while (!text.empty()) {
    const std::string_view line =
        text.substr(0, text.size() > width ? text.rfind(' ', width) : width);
    lines += Cat(prefix, line, "\n");
    text = TrimBlanks(text.substr(line.size()));
  }
  return lines;
}

}  // namespace

uint64_t ClusterNumber(std::string_view name) {
  return uint64_t{raft::Crc32c(name)} << 32 | raft::Crc32c(Cat("cluster ", name));
}

Status ParseOptions(const std::vector<std::string>& arguments, Options* options) {
  *options = {};
  if (!arguments.empty() && arguments[0] == "backup") return ParseBackupCommand(arguments, options);
  std::set<std::string_view> given;
  std::string file;
  Status status = ParseArguments(arguments, options, &given, &file, nullptr);
  if (options->help) return status;
  if (status.ok() && !file.empty()) status = ParseFile(file, given, options);
  // An incomplete configuration can be printed, as a template.
  if (options->print_config) return status;
  for (const SecretSource& source : kSecretSources) {
    if (status.ok()) status = ReadSecret(source, options);
  }
  if (!options->password.empty() && options->peer_secret.empty()) {
    options->warnings.emplace_back(
        "clients need a password, but anyone who reaches the peer port can read and change all "
        "data; set --peer-secret-file or RAFTD_PEER_SECRET");
  }
  return status.ok() ? Check(*options) : status;
}

std::string HelpText() {
  std::string text = R"(Usage: raftd --id N --peers 1=HOST:PORT,2=HOST:PORT,... --data DIR [OPTIONS]
       raftd --id N --join HOST:PORT --address HOST:PORT --data DIR [OPTIONS]
       raftd --config FILE [OPTIONS]
       )";
  text += kBackupUsage;
  text += R"(

Runs one node of a replicated key-value store that speaks the Redis protocol.

`raftd backup` saves the data of a running cluster through the client port of
any node. The file has every write that was acknowledged before the command.

Examples:
  # Start a single node, and talk to it
  raftd --id 1 --peers 1=127.0.0.1:7001 --data raft1 &
  redis-cli SET greeting hello

  # Add a second node to that cluster
  raftd --id 2 --join 127.0.0.1:7001 --address 127.0.0.1:7002 \
    --client 6380 --data raft2

  # Write a configuration file, and start a node from it
  raftd --id 1 --peers 1=127.0.0.1:7001 --data raft1 --print-config > raftd.conf
  raftd --config raftd.conf

  # Save a backup, and start a new cluster from it
  raftd backup 127.0.0.1:6379 raftd.backup
  raftd --id 1 --peers 1=127.0.0.1:7011 --client 6381 --data new1 \
    --restore raftd.backup
)";
  const Options defaults;
  std::string_view group;
  for (const Setting& setting : AllSettings()) {
    if (setting.group != group) text += Cat("\n", setting.group, ":\n");
    group = setting.group;
    const std::string value = setting.codec.print(defaults);
    text += Cat("  --", setting.name, setting.form.empty() ? "[=no]" : " ", setting.form, "\n");
    text += Wrap("      ",
                 Cat(setting.description, value.empty() ? "" : Cat(" Default: ", value, ".")));
  }
  return text + R"(
Configuration and help:
  --config FILE
      Read options from lines such as "max-memory = 2gb". Arguments override
      the file.
  --print-config
      Print the settings in effect as a file for --config, and exit.
  -h, --help
      Print this text, and exit.

Environment:
  RAFTD_PASSWORD      The client password, if there is no --password-file.
  RAFTD_PEER_SECRET   The peer secret, if there is no --peer-secret-file.

Documentation: docs/guide/raftd.md, docs/guide/raftd-backup.md and
docs/reference/redis.md
)";
}

std::string ConfigText(const Options& options) {
  std::string text = "# The configuration of a raftd node, for --config. Arguments override it.\n";
  for (const Setting& setting : AllSettings()) {
    const std::string value = setting.codec.print(options);
    text += Cat("\n", Wrap("# ", setting.description),
                value.empty() ? Cat("#", setting.name, " = ", setting.form)
                              : FormatConfigLine(setting.name, value),
                "\n");
    for (const SecretSource& source : kSecretSources) {
      if (source.setting == setting.name && value.empty() &&
          std::getenv(source.variable) != nullptr) {
        text += Cat("# ", source.variable, " is set and in effect. Its value is not printed.\n");
      }
    }
  }
  return text;
}

}  // namespace raftd
