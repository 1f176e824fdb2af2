// The functions of node.wit, with the types of C++.
#ifndef EXAMPLES_RAFT_COMPONENT_NODE_H_
#define EXAMPLES_RAFT_COMPONENT_NODE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

struct NodeStatus {
  uint64_t term = 0;
  // 0 if none is known.
  uint32_t leader = 0;
  uint32_t entries = 0;
};

// The page calls these while `main` runs on another thread. Submit returns a position or an error.
std::variant<uint32_t, const char*> Submit(std::string_view text);
NodeStatus GetStatus();

// The page supplies this.
void OnCommit(uint32_t position, std::string_view text);

#endif  // EXAMPLES_RAFT_COMPONENT_NODE_H_
