// Passes the values of node.wit in the canonical ABI. `wit-bindgen c node.wit` writes such code.
#include <cstdlib>
#include <cstring>

#include "node.h"

extern "C" {

__attribute__((import_module("example:raft/page"), import_name("on-commit"))) void page_on_commit(
    uint32_t position, const char* text, size_t size);

// Results that take more than one number are returned in memory. Only one call runs at a time.
__attribute__((export_name("example:raft/log#submit"))) const void* log_submit(char* text,
                                                                               size_t size) {
  static struct {
    bool is_error;
    uintptr_t position_or_text;
    size_t size;
  } result;
  const auto outcome = Submit({text, size});
  // The arguments belong to the callee.
  if (size > 0) std::free(text);
  if (const char* const* error = std::get_if<const char*>(&outcome)) {
    result = {true, reinterpret_cast<uintptr_t>(*error), std::strlen(*error)};
  } else {
    result = {false, *std::get_if<uint32_t>(&outcome), 0};
  }
  return &result;
}

__attribute__((export_name("example:raft/log#status"))) const void* log_status() {
  static struct {
    uint64_t term;
    bool has_leader;
    uint32_t leader;
    uint32_t entries;
  } result;
  const NodeStatus status = GetStatus();
  result = {status.term, status.leader != 0, status.leader, status.entries};
  return &result;
}

}  // extern "C"

void OnCommit(uint32_t position, std::string_view text) {
  page_on_commit(position, text.data(), text.size());
}
