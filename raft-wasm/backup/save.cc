#include "raft-wasm/backup/save.h"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <utility>

#include "raft-core/text.h"
#include "raft-storage/posix_env.h"
#include "raft-wasm/backup/backup_file.h"
#include "raft-wasm/backup/node_client.h"

namespace raftd::backup {
namespace {

using raft::Cat;
using raft::Status;
using raft::StatusCode;

// Between two reads while the node writes its snapshot.
constexpr int kSnapshotPollMs = 50;

// Explains an error reply.
Status Refusal(const Options& options, std::string_view error) {
  std::string why = Cat("answered: ", error.substr(error.starts_with("ERR ") ? 4 : 0));
  if (error.starts_with("ERR unknown command")) {
    why =
        "runs an older release, which has no backups; upgrade it, or stop it and give its "
        "directory to --restore";
    // Only raftd goes on with a semicolon.
    if (!error.starts_with("ERR unknown command;")) why = "is not raftd; give a node's client port";
  } else if (error.starts_with("NOAUTH")) {
    why = "needs a password; give it with --password-file or RAFTD_PASSWORD";
  } else if (error.starts_with("WRONGPASS")) {
    why = "refused the password; give the one that the node uses";
  } else if (error.starts_with("TRYAGAIN")) {
    why =
        "cannot reach a leader with a majority, or is too far behind it; ask another node, or if "
        "the majority is lost for good, give a surviving node's directory to --restore";
  }
  return Status(StatusCode::kUnavailable, Cat(options.backup_node.ToString(), " ", why));
}

// Writes the bytes that the node sends to the file, and counts them in *size.
Status Download(const Options& options, NodeClient* client, raft::File* file, uint64_t* size) {
  const auto began = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
  Reply reply;
  const auto ask = [&](std::initializer_list<std::string_view> command) {
    const Status status = client->Ask(command, &reply);
    return status.ok() && reply.type == Reply::Type::kError ? Refusal(options, reply.text) : status;
  };
  Status status = client->Connect();
  if (!status.ok()) return status;
  status = ask({"RAFT.BACKUP", "BARRIER"});
  // A node without a password would refuse AUTH.
  if (reply.text.starts_with("NOAUTH") && !options.password.empty()) {
    status = ask({"AUTH", options.password});
    if (status.ok()) status = ask({"RAFT.BACKUP", "BARRIER"});
  }
  if (status.ok()) status = ask({"RAFT.BACKUP", "OPEN", Cat(began.count())});
  const std::string id = reply.text;
  while (status.ok()) {
    status = ask({"RAFT.BACKUP", "READ", id});
    if (!status.ok() || reply.type == Reply::Type::kNull) break;
    if (reply.text.empty()) poll(nullptr, 0, kSnapshotPollMs);
    status = file->Write(*size, reply.text);
    *size += reply.text.size();
    // A node on the same disk would wait for one large sync at the end.
    file->StartSync();
  }
  return status;
}

// Whether the file begins like a node's log, snapshot or vote. A backup that took its place would
// cost that node its data.
bool IsFileOfNode(raft::Env* env, const std::string& path) {
  std::unique_ptr<raft::File> file;
  std::string magic;
  return env->Open(path, raft::OpenMode::kRead, &file).ok() && file->Read(0, 8, &magic).ok() &&
         magic.starts_with("RAFT") && magic.ends_with('\n') && !magic.starts_with("RAFTBK");
}

// Creates an empty file beside `path`, with a name of its own, that only its owner can read.
Status CreateTemporary(raft::Env* env, const std::string& path, std::string* temporary) {
  struct stat existing = {};
  if (lstat(path.c_str(), &existing) == 0 && !S_ISREG(existing.st_mode)) {
    return Status(StatusCode::kInvalidConfig,
                  Cat(path, " is a directory, link or device; name a regular file"));
  }
  if (IsFileOfNode(env, path)) {
    return Status(StatusCode::kInvalidConfig,
                  Cat(path, " is one of a node's own files; give the backup another name"));
  }
  *temporary = path + ".partial-XXXXXX";
  if (Descriptor(mkstemp(temporary->data())).ok()) return Status::Ok();
  return Status(StatusCode::kIoError, Cat("cannot create ", path, ": ", std::strerror(errno)));
}

}  // namespace

Status Save(const Options& options, const volatile std::sig_atomic_t* interrupted,
            std::string* summary) {
  raft::Env* const env = raft::PosixEnv();
  const std::string& path = options.backup_file;
  std::string temporary;
  Status status = CreateTemporary(env, path, &temporary);
  if (!status.ok()) return status;
  NodeClient client(options.backup_node, interrupted);
  std::unique_ptr<raft::File> file;
  std::unique_ptr<Reader> verified;
  uint64_t size = 0;
  status = env->Open(temporary, raft::OpenMode::kWrite, &file);
  if (status.ok()) status = Download(options, &client, file.get(), &size);
  if (status.ok()) status = file->Sync();
  if (status.ok()) status = Reader::Open(env, temporary, &verified);
  if (status.code() == StatusCode::kCorruption) {
    status = Status(status.code(), "the data was damaged in transit or on this disk; try again");
  }
  if (status.ok()) status = env->Rename(temporary, path);
  if (!status.ok()) {
    static_cast<void>(env->Remove(temporary));
    return status;
  }
  const Header& header = verified->header();
  *summary = Cat("saved ", path, " (", size, " bytes, up to entry ", header.position.index,
                 "), with every write that was acknowledged before ", TimeText(header.time_ms));
  return env->SyncDirectory(path.substr(0, path.rfind('/') + 1) + ".");
}

}  // namespace raftd::backup
