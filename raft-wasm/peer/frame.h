// What nodes send each other over a connection: an opening that every version has, then frames with
// checksums. The format is in docs/internals/raft-peer-protocol.md.
#ifndef RAFT_WASM_PEER_FRAME_H_
#define RAFT_WASM_PEER_FRAME_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "raft-core/message.h"
#include "raft-core/status.h"
#include "raft-core/types.h"

namespace raftd {

// The versions of the format that this program speaks. Version 2 adds authentication, and a node
// offers only one of them: version 2 if it has a secret.
inline constexpr uint8_t kVersionWithoutSecret = 1;
inline constexpr uint8_t kVersionWithSecret = 2;

enum class FrameType : uint8_t {
  kHello,
  // A sentence that says why the sender ends the connection. The same in all versions.
  kRefusal,
  // A message between Raft nodes.
  kMessage,
  // Shows that the sender is there. A payload describes the sender: see Transport::Description.
  kPing,
  // Asks to become a member. The payload is a MemberRecord (node/members.h).
  kJoin,
  // Version 2: the frames of authentication.h.
  kChallenge,
  kProof,
};

// The first frame of either side.
struct Hello {
  // Only nodes of clusters of the same name talk to each other.
  std::string cluster;
  raft::NodeId sender;
  // Whom the sender expects there. Node 0: whoever it is.
  raft::NodeId receiver;
  // A number that each start of a node draws anew.
  uint64_t incarnation = 0;
  friend bool operator==(const Hello&, const Hello&) = default;
};

// Appends what comes before the first frame.
void AppendOpening(std::string* out, uint8_t version = kVersionWithoutSecret);
void AppendHello(const Hello& hello, std::string* out);
void AppendMessage(const raft::Message& message, std::string* out);
// A frame of any type.
void AppendFrame(FrameType type, std::string_view payload, std::string* out);

// Errors: kMalformed.
raft::Status DecodeHello(std::string_view payload, Hello* hello);

// Finds the frames in what arrives over one connection.
class FrameReader {
 public:
  enum class Outcome {
    // More has to arrive.
    kNone,
    kFrame,
    // What arrives is of no use from here on; problem() says why.
    kFailed,
  };

  // Where to append what arrived.
  std::string* buffer() { return &buffer_; }
  // Frames whose payload is larger are refused before they are there.
  void set_max_payload(size_t bytes) { max_payload_ = bytes; }

  // Takes the next frame. The payload is valid until more is appended.
  Outcome Next(FrameType* type, std::string_view* payload);
  const std::string& problem() const { return problem_; }
  // After Next has returned kNone: the start of the payload of an incomplete frame of this type, or
  // nothing. Its checksum has not been verified.
  std::string_view Incomplete(FrameType type) const;
  // Whether the other side's opening has offered the version.
  bool Offers(uint8_t version) const { return oldest_ <= version && version <= newest_; }

 private:
  Outcome Fail(std::string problem);
  Outcome TakeOpening();

  std::string buffer_;
  // Where the next frame begins.
  size_t taken_ = 0;
  size_t max_payload_ = 1024;
  bool opened_ = false;
  uint64_t oldest_ = 0;
  uint64_t newest_ = 0;
  std::string problem_;
};

}  // namespace raftd

#endif  // RAFT_WASM_PEER_FRAME_H_
