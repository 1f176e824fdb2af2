// Takes text apart.

#ifndef BACKTAB_SDK_REWRITE_TEXT_H_
#define BACKTAB_SDK_REWRITE_TEXT_H_

#include <algorithm>
#include <string_view>

namespace backtab {

// Removes all up to the first separator from `text`, and returns it without the separator.
inline std::string_view TakeUntil(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

}  // namespace backtab

#endif  // BACKTAB_SDK_REWRITE_TEXT_H_
