// raftd: one node of a replicated key-value store. Natively and in a tab from this source.
#include <csignal>
#include <cstdio>
#include <memory>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "raft-core/logger.h"
#include "raft-core/seeded_random.h"
#include "raft-core/text.h"
#include "raft-storage/posix_env.h"
#include "raft-wasm/backup/restore.h"
#include "raft-wasm/backup/save.h"
#include "raft-wasm/node/options.h"
#include "raft-wasm/node/server.h"

namespace {

// As programs for servers have it: the arguments are wrong, or something else is.
constexpr int kUsageError = 2;
constexpr int kFailed = 1;

volatile std::sig_atomic_t stop_requested = 0;

void RequestStop(int) { stop_requested = 1; }

// Writes lines to standard error, where whoever runs the program gives them a time.
class StandardError final : public raft::Logger {
 public:
  explicit StandardError(raft::LogLevel level) : level_(level) {}
  bool Enabled(raft::LogLevel level) const override { return level >= level_; }
  void Write(raft::LogLevel level, std::string_view line) override {
    constexpr std::string_view kPrefixes[] = {"debug: ", "", "warning: ", "error: "};
    const std::string text =
        raft::Cat("raftd: ", kPrefixes[static_cast<size_t>(level)], line, "\n");
    std::fwrite(text.data(), 1, text.size(), stderr);
  }

 private:
  const raft::LogLevel level_;
};

int Fail(const std::string& message, int status) {
  std::fprintf(stderr, "raftd: %s\n", message.c_str());
  return status;
}

int SaveBackup(const raftd::Options& options) {
  // An interrupted backup removes its temporary file.
  for (const int signal : {SIGHUP, SIGINT, SIGTERM}) {
    // Under nohup, it must survive the end of the terminal.
    if (std::signal(signal, RequestStop) == SIG_IGN) std::signal(signal, SIG_IGN);
  }
  // So does one that reaches the limit on file sizes.
  std::signal(SIGXFSZ, SIG_IGN);
  std::string summary;
  const raft::Status status = raftd::backup::Save(options, &stop_requested, &summary);
  if (!status.ok()) return Fail("the backup failed: " + status.message(), kFailed);
  std::printf("raftd: %s\n", summary.c_str());
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  raftd::Options options;
  raft::Status status = raftd::ParseOptions({argv + 1, argv + argc}, &options);
  if (!status.ok()) return Fail(status.message(), kUsageError);
  StandardError logger(options.log_level);
  for (const std::string& warning : options.warnings) logger.Log(raft::LogLevel::kWarning, warning);
  if (options.help || options.print_config) {
    std::fputs((options.help ? raftd::HelpText() : raftd::ConfigText(options)).c_str(), stdout);
    return 0;
  }
  if (!options.backup_file.empty()) return SaveBackup(options);
  raft::SeededRandom random(std::random_device{}());
  // What a restore may have lost is shown at every log level.
  StandardError notices(raft::LogLevel::kInfo);
  status = raftd::backup::PrepareNode(raft::PosixEnv(), &random, &notices, &options);
  if (!status.ok()) return Fail(status.message(), kFailed);
  std::unique_ptr<raftd::Server> server;
  status = raftd::Server::Start(options, raft::PosixEnv(), &random, &logger, &server);
  if (!status.ok()) return Fail(status.message(), kFailed);
  std::signal(SIGTERM, RequestStop);
  std::signal(SIGINT, RequestStop);
  std::printf("raftd: node %llu is ready: clients on port %u, other nodes on port %u\n",
              static_cast<unsigned long long>(options.id.value()), unsigned{options.client_port},
              unsigned{options.own_address().port});
  std::fflush(stdout);
  while (!server->IsDone()) {
    if (stop_requested != 0) server->Stop();
    status = server->RunOnce();
    if (!status.ok()) return Fail(status.message(), kFailed);
  }
  return 0;
}
