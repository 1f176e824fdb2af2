// Modules for the tests of what changes them.

#ifndef BACKTAB_SDK_REWRITE_MODULE_TESTING_H_
#define BACKTAB_SDK_REWRITE_MODULE_TESTING_H_

#include <string>
#include <vector>

namespace backtab {

using Bytes = std::vector<int>;

inline void Append(std::string& text, const Bytes& bytes) {
  for (const int byte : bytes) text += static_cast<char>(byte);
}

inline void AppendSection(std::string& module, int id, const Bytes& bytes) {
  Append(module, {id, static_cast<int>(bytes.size())});
  Append(module, bytes);
}

inline std::string EmptyModule() {
  std::string module;
  Append(module, {0, 'a', 's', 'm', 1, 0, 0, 0});
  return module;
}

// A vector of function bodies, each with its length, as in the code section.
inline Bytes Bodies(const std::vector<Bytes>& bodies) {
  Bytes bytes = {static_cast<int>(bodies.size())};
  for (const Bytes& body : bodies) {
    bytes.push_back(static_cast<int>(body.size()));
    bytes.insert(bytes.end(), body.begin(), body.end());
  }
  return bytes;
}

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_MODULE_TESTING_H_
