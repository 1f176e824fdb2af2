#include "raft-wasm/backup/node_client.h"

#include <chrono>
#include <cstring>
#include <vector>

#include "raft-core/text.h"
#include "raft-wasm/net/socket.h"
#include "raft-wasm/redis/resp.h"

namespace raftd::backup {
namespace {

using raft::Cat;
using raft::Status;
using raft::StatusCode;

constexpr std::chrono::seconds kSilenceTimeout{30};
// A signal that arrives just before poll does not end it.
constexpr int kSignalCheckMs = 200;
// Far above what a node sends.
constexpr size_t kMaxLineBytes = 64 << 10;
constexpr size_t kMaxBulkBytes = 16 << 20;

constexpr std::string_view kOtherProtocol =
    "does not speak the Redis protocol; give a node's client port, not its peer or HTTP port";

}  // namespace

Status NodeClient::Connect() {
  std::vector<SocketAddress> addresses;
  Status status = Resolve(node_, &addresses);
  for (const SocketAddress& address : addresses) {
    status = raftd::Connect(address, &socket_);
    if (!status.ok()) {
      status = Failure(Cat("is not reachable (", status.message(), "); ask another node"));
      continue;
    }
    status = Wait(POLLOUT);
    if (!status.ok()) continue;
    const int error = ConnectionError(socket_);
    if (error == 0) break;
    status = Failure(Cat("is not reachable (", std::strerror(error),
                         "); give the client port of a running node"));
  }
  return status;
}

Status NodeClient::Ask(std::initializer_list<std::string_view> command, Reply* reply) {
  Output output;
  redis::AppendArrayHeader(command.size(), output.buffer());
  for (const std::string_view word : command) redis::AppendBulkString(word, output.buffer());
  // If sending fails, reading tells why.
  while (output.Send(socket_) == Transfer::kBlocked) {
    if (Status status = Wait(POLLOUT); !status.ok()) return status;
  }
  return ReadReply(reply);
}

Status NodeClient::Wait(int event) {
  const auto deadline = std::chrono::steady_clock::now() + kSilenceTimeout;
  while (*interrupted_ == 0) {
    const bool is_late = std::chrono::steady_clock::now() > deadline;
    PollSet polled;
    const size_t place = polled.Add(socket_.get(), event);
    Status status = polled.Wait(kSignalCheckMs);
    if (!status.ok() || polled.IsReadable(place) || polled.IsWritable(place)) return status;
    if (is_late) {
      return Failure(
          Cat("did not answer for ", kSilenceTimeout.count(), " seconds; ask another node"));
    }
  }
  return Status(StatusCode::kIoError, "it was interrupted");
}

Status NodeClient::ReceiveMore() {
  if (Status status = Wait(POLLIN); !status.ok()) return status;
  const Transfer outcome = Receive(socket_, &input_);
  if (outcome == Transfer::kDone || outcome == Transfer::kBlocked) return Status::Ok();
  return Failure("closed the connection; try again, with the client port of a running node");
}

Status NodeClient::ReadReply(Reply* reply) {
  size_t end = 0;
  while (true) {
    if (input_.find_first_of("+-:$") != 0 && !input_.empty()) return Failure(kOtherProtocol);
    end = input_.find("\r\n");
    if (end != std::string::npos) break;
    if (input_.size() > kMaxLineBytes) return Failure(kOtherProtocol);
    if (Status status = ReceiveMore(); !status.ok()) return status;
  }
  const char type = input_[0];
  reply->type = type == '-' ? Reply::Type::kError : Reply::Type::kValue;
  reply->text = input_.substr(1, end - 1);
  input_.erase(0, end + 2);
  if (type != '$') return Status::Ok();
  if (reply->text == "-1") {
    reply->type = Reply::Type::kNull;
    return Status::Ok();
  }
  uint64_t number = 0;
  if (!ParseNumber(reply->text, kMaxBulkBytes, &number)) return Failure(kOtherProtocol);
  const auto size = static_cast<size_t>(number);
  while (input_.size() < size + 2) {
    if (Status status = ReceiveMore(); !status.ok()) return status;
  }
  reply->text.assign(input_, 0, size);
  input_.erase(0, size + 2);
  return Status::Ok();
}

Status NodeClient::Failure(std::string_view what) const {
  return Status(StatusCode::kIoError, Cat(node_.ToString(), " ", what));
}

}  // namespace raftd::backup
