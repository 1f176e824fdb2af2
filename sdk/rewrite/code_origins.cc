#include "code_origins.h"

#include <algorithm>

#include "module_writer.h"

namespace backtab {

OriginsWriter::OriginsWriter(std::optional<std::string_view> earlier)
    : ModuleReader(earlier.value_or("")), has_earlier_(earlier.has_value()) {
  for (; understood_ && position_ < module_.size(); Text()) earlier_.push_back(position_);
}

std::vector<CodeOrigin> OriginsWriter::ReadEarlier(std::size_t position) {
  std::vector<CodeOrigin> origins;
  if (position >= earlier_.size()) return origins;
  position_ = earlier_[position];
  const std::size_t size = Number();
  CodeOrigin last = {0, 0};
  for (const std::size_t end = position_ + size; understood_ && position_ < end;) {
    last.offset += static_cast<std::uint32_t>(Number());
    last.origin += static_cast<std::uint32_t>(SignedNumber());
    origins.push_back(last);
  }
  return origins;
}

void OriginsWriter::AddFunction(std::size_t position, std::size_t address,
                                const std::vector<CodeOrigin>& moves) {
  const std::vector<CodeOrigin> earlier =
      has_earlier_ ? ReadEarlier(position)
                   : std::vector<CodeOrigin>{{0, static_cast<std::uint32_t>(address)}};
  std::string steps;
  CodeOrigin last = {0, 0};
  const auto add = [&](std::uint32_t offset, std::uint32_t origin) {
    AppendNumber(steps, offset - last.offset);
    AppendSignedNumber(steps, std::int64_t{origin} - last.origin);
    last = {offset, origin};
  };
  for (std::size_t i = 0; i < moves.size() && !earlier.empty(); ++i) {
    const auto [offset, from] = moves[i];
    const std::uint32_t size = i + 1 < moves.size() ? moves[i + 1].offset - offset : UINT32_MAX;
    auto next = std::ranges::upper_bound(earlier, from, {}, &CodeOrigin::offset);
    add(offset, next[-1].origin + (from - next[-1].offset));
    for (; next != earlier.end() && next->offset - from < size; ++next) {
      add(offset + (next->offset - from), next->origin);
    }
  }
  AppendText(contents_, steps);
}

}  // namespace backtab
