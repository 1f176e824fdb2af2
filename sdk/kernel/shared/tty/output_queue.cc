#include "shared/tty/output_queue.h"

#include <algorithm>

namespace kernel {

void OutputQueue::Put(uint8_t byte) {
  if (bypassed_ || !Has(OPOST)) return PutRaw(byte, 0);
  switch (byte) {
    case '\n':
      return PutNewline();
    case '\r':
      return PutReturn();
    case '\t':
      return PutTab();
    case '\b':
      return PutRaw(byte, -1);
    default:
      if (Has(OLCUC) && IsLowerCase(byte)) byte -= 'a' - 'A';
      return PutRaw(byte, IsControlCharacter(byte) || IsContinuation(settings_, byte) ? 0 : 1);
  }
}

void OutputQueue::PutRaw(uint8_t byte, int columns) {
  if (size() >= 2 * kCapacity) return;
  bytes_.push_back(byte);
  if (columns >= 0 || column_ > 0) column_ += columns;
}

void OutputQueue::PutNewline() {
  if (Has(ONLCR)) PutRaw('\r', 0);
  PutRaw('\n', 0);
  if (Has(ONLCR | ONLRET)) column_ = 0;
  BeginLine();
}

void OutputQueue::PutReturn() {
  if (Has(ONOCR) && column_ == 0) return;
  PutRaw(Has(OCRNL) ? '\n' : '\r', 0);
  if (!Has(OCRNL) || Has(ONLRET)) line_column_ = column_ = 0;
}

void OutputQueue::PutTab() {
  const int width = 8 - static_cast<int>(column_ % 8);
  if ((settings_.output_flags & TABDLY) != TAB3) return PutRaw('\t', width);
  for (int i = 0; i < width; ++i) PutRaw(' ', 1);
}

void OutputQueue::Drop(size_t count) {
  bytes_.erase(bytes_.begin(), bytes_.begin() + static_cast<ptrdiff_t>(count));
  if (stopped()) released_ -= count;
}

void OutputQueue::Truncate(size_t size) {
  bytes_.resize(std::min(size, bytes_.size()));
  if (stopped()) Stop();
}

}  // namespace kernel
