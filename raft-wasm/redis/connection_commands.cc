// The commands with which a client introduces itself and inspects connections: AUTH, HELLO, CLIENT.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "raft-core/text.h"
#include "raft-wasm/redis/connection.h"

namespace redis {
namespace {

constexpr std::string_view kUser = "default";

// The time taken depends only on the length of `given`. `password` is not empty.
bool EqualInConstantTime(std::string_view given, std::string_view password) {
  // Volatile, so that the compiler cannot leave the loop at the first difference.
  volatile size_t difference = given.size() ^ password.size();
  for (size_t i = 0; i < given.size(); ++i) {
    difference = difference | static_cast<uint8_t>(given[i] ^ password[i % password.size()]);
  }
  return difference == 0;
}

// CLIENT LIST separates fields by spaces and clients by newlines.
bool IsOneWord(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= '!' && c <= '~'; });
}

}  // namespace

bool Connection::SetName(std::string_view name) {
  const bool valid = IsOneWord(name);
  if (valid) {
    // Assigning would keep the memory of a longer name.
    std::string(name).swap(name_);
  } else {
    Error("ERR Client names cannot contain spaces, newlines or special characters.");
  }
  return valid;
}

void Connection::Hello() {
  Protocol protocol = protocol_;
  if (request_.size() > 1) {
    const std::optional<int64_t> version = ParseInteger(request_[1]);
    if (!version.has_value()) {
      return Error("ERR Protocol version is not an integer or out of range");
    }
    if (*version != 2 && *version != 3) return Error("NOPROTO unsupported protocol version");
    protocol = static_cast<Protocol>(*version);
  }
  std::optional<std::string_view> name;
  for (size_t i = 2; i < request_.size(); ++i) {
    if (i + 2 < request_.size() && EqualIgnoringCase(request_[i], "AUTH")) {
      if (!LogIn(request_[i + 1], request_[i + 2])) return;
      i += 2;
    } else if (i + 1 < request_.size() && EqualIgnoringCase(request_[i], "SETNAME")) {
      name = request_[++i];
    } else {
      return Error("ERR Syntax error in HELLO option '" + request_[i].substr(0, kMaxQuoted) + "'");
    }
  }
  if (!authenticated_) {
    return Error(
        "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO "
        "AUTH <user> <pass> option can be used to authenticate the client and select the RESP "
        "protocol version at the same time");
  }
  if (name.has_value() && !SetName(*name)) return;
  protocol_ = protocol;
  ReplyWriter reply = Reply();
  reply.Map(7);
  reply.BulkString("server");
  reply.BulkString("redis");
  reply.BulkString("version");
  reply.BulkString(kRedisVersion);
  reply.BulkString("proto");
  reply.Integer(static_cast<int64_t>(protocol_));
  reply.BulkString("id");
  reply.Integer(static_cast<int64_t>(id_));
  reply.BulkString("mode");
  reply.BulkString("standalone");
  reply.BulkString("role");
  reply.BulkString("master");
  reply.BulkString("modules");
  reply.Array(0);
}

// As in Redis, a failed attempt leaves an earlier login valid, and without a password any will do.
bool Connection::LogIn(std::string_view user, std::string_view password) {
  const bool matches =
      context_->password.empty() || EqualInConstantTime(password, context_->password);
  if (!matches || user != kUser) {
    Error("WRONGPASS invalid username-password pair or user is disabled.");
    return false;
  }
  authenticated_ = true;
  return true;
}

void Connection::Authenticate() {
  if (request_.size() > 3) return Error(kSyntaxError);
  if (request_.size() == 2 && context_->password.empty()) {
    return Error(
        "ERR AUTH <password> called without any password configured for the default user. Are you "
        "sure your configuration is correct?");
  }
  if (LogIn(request_.size() == 2 ? kUser : request_[1], request_.back())) Reply().Ok();
}

void Connection::Client() {
  ReplyWriter reply = Reply();
  const size_t size = request_.size();
  const std::string name = Lowercase(request_[1].substr(0, kMaxQuoted));
  const bool is_known = name == "id" || name == "getname" || name == "setname" ||
                        name == "setinfo" || name == "info" || name == "list";
  last_subcommand_ = is_known ? "|" + name : "";
  if (!is_known) {
    reply.Error(UnknownSubcommand("CLIENT", request_[1]));
  } else if (name == "id" && size == 2) {
    reply.Integer(static_cast<int64_t>(id_));
  } else if (name == "getname" && size == 2) {
    if (name_.empty()) {
      reply.Null();
    } else {
      reply.BulkString(name_);
    }
  } else if (name == "setname" && size == 3) {
    if (SetName(request_[2])) reply.Ok();
  } else if (name == "setinfo" && size == 4) {
    SetLibraryInfo();
  } else if (name == "info" && size == 2) {
    reply.Verbatim(Describe(active_ms_));
  } else if (name == "list") {
    ListClients();
  } else {
    reply.Error(WrongArity("client|" + name));
  }
}

void Connection::SetLibraryInfo() {
  const std::string& attribute = request_[2];
  const bool is_name = EqualIgnoringCase(attribute, "LIB-NAME");
  if (!is_name && !EqualIgnoringCase(attribute, "LIB-VER")) {
    Error("ERR Unrecognized option '" + attribute.substr(0, kMaxQuoted) + "'");
  } else if (!IsOneWord(request_[3])) {
    Error("ERR " + attribute + " cannot contain spaces, newlines or special characters.");
  } else {
    (is_name ? library_name_ : library_version_).swap(request_[3]);
    Reply().Ok();
  }
}

// CLIENT LIST [TYPE type | ID id ...]. All clients are of the type "normal".
void Connection::ListClients() {
  const auto& all = context_->connections;
  const bool by_type = request_.size() == 4 && EqualIgnoringCase(request_[2], "TYPE");
  const std::string type = by_type ? Lowercase(request_[3]) : "normal";
  // The lines are copied into the reply.
  const size_t most = context_->max_single_reply_bytes / 2;
  std::string lines;
  if (request_.size() > 3 && EqualIgnoringCase(request_[2], "ID")) {
    for (size_t i = 3; i < request_.size() && lines.size() <= most; ++i) {
      const std::optional<int64_t> id = ParseInteger(request_[i]);
      if (!id.has_value()) return Error("ERR Invalid client ID");
      const auto found = all.find(static_cast<uint64_t>(*id));
      if (found != all.end()) lines += found->second->Describe(active_ms_);
    }
  } else if (request_.size() > 2 && !by_type) {
    return Error(kSyntaxError);
  } else if (type == "normal") {
    for (const auto& [id, connection] : all) {
      if (lines.size() <= most) lines += connection->Describe(active_ms_);
    }
  } else if (type != "master" && type != "replica" && type != "slave" && type != "pubsub") {
    return Error("ERR Unknown client type '" + request_[3].substr(0, kMaxQuoted) + "'");
  }
  if (lines.size() > most) return Error("ERR the list is too long; ask for fewer IDs");
  Reply().Verbatim(lines);
}

std::string Connection::Describe(uint64_t time_ms) const {
  // The clock may have been set back.
  const auto seconds_since = [time_ms](uint64_t then_ms) {
    return (time_ms - std::min(then_ms, time_ms)) / 1000;
  };
  const std::string flags = raft::Cat(in_transaction_ ? "x" : "", stale_ ? "r" : "");
  const size_t transaction_bytes = in_transaction_ ? transaction_.commands.size() : 0;
  uint64_t argument_bytes = input_.argument_bytes();
  for (const std::string& argument : request_) argument_bytes += argument.size();
  const uint64_t total_bytes = sizeof(*this) + memory();
  return raft::Cat(
      "id=", id_, " addr=", socket_.remote_address, " laddr=", socket_.local_address,
      " fd=", socket_.fd, " name=", name_, " age=", seconds_since(socket_.accepted_ms),
      " idle=", seconds_since(active_ms_), " flags=", flags.empty() ? "N" : flags,
      " db=0 sub=0 psub=0 ssub=0 multi=", in_transaction_ ? raft::Cat(transaction_.size) : "-1",
      " qbuf=", input_.buffered(), " qbuf-free=", input_.capacity() - input_.buffered(),
      " argv-mem=", argument_bytes, " multi-mem=", transaction_bytes, " rbs=", output_.capacity(),
      " rbp=", output_.size(), " obl=", output().size(), " oll=", slots_.size(),
      " omem=", held_bytes_ + later_bytes_, " tot-mem=", total_bytes,
      " events=", output().empty() ? "r" : "rw", " cmd=", last_command_,
      last_command_ == "client" ? last_subcommand_ : "", " user=", kUser,
      " redir=-1 resp=", static_cast<int>(protocol_), " lib-name=", library_name_,
      " lib-ver=", library_version_, "\n");
}

}  // namespace redis
