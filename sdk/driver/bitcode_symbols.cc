#include "bitcode_symbols.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace backtab {
namespace {

std::string_view BytesFrom(std::string_view bytes, std::uint64_t offset) {
  return bytes.substr(std::min<std::uint64_t>(offset, bytes.size()));
}

std::uint64_t BitcodeWord(std::string_view bytes, std::size_t index) {
  const std::string_view word = BytesFrom(bytes, 4 * index).substr(0, 4);
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < word.size(); ++i)
    value |= std::uint64_t{static_cast<std::uint8_t>(word[i])} << (8 * i);
  return value;
}

// The rest of the file, from the blob on that is the only record of a top-level block.
std::string_view BlobOfBlock(std::string_view bitcode, std::uint64_t id) {
  for (std::string_view block = BytesFrom(bitcode, 4); !block.empty();
       block = BytesFrom(block, 8 + 4 * BitcodeWord(block, 1))) {
    // Bit 29 says that the blob's length continues in another word.
    if ((BitcodeWord(block, 0) >> 2 & 0xff) == id)
      return BytesFrom(block, (BitcodeWord(block, 2) >> 29 & 1) != 0 ? 16 : 12);
  }
  return "";
}

}  // namespace

// llvm/Object/IRSymtab.h describes the table.
std::vector<ObjectSymbol> BitcodeSymbols(std::string_view bitcode) {
  enum : std::uint8_t { kStringBlock = 23, kSymbolBlock = 25 };
  enum : std::uint16_t { kHidden = 1, kUndefined = 8, kWeak = 16, kGlobal = 1024, kOfLlvm = 2048 };
  constexpr std::size_t kEntrySize = 24;
  const std::string_view strings = BlobOfBlock(bitcode, kStringBlock);
  const std::string_view table = BlobOfBlock(bitcode, kSymbolBlock);
  std::vector<ObjectSymbol> symbols;
  for (std::string_view entry = BytesFrom(table, BitcodeWord(table, 7));
       entry.size() >= kEntrySize && symbols.size() < BitcodeWord(table, 8);
       entry.remove_prefix(kEntrySize)) {
    ObjectSymbol& symbol = symbols.emplace_back();
    symbol.name = BytesFrom(strings, BitcodeWord(entry, 0)).substr(0, BitcodeWord(entry, 1));
    const std::uint64_t flags = BitcodeWord(entry, 5);
    if ((flags & kHidden) != 0) symbol.flags |= ObjectSymbol::kHidden;
    if ((flags & kUndefined) != 0) symbol.flags |= ObjectSymbol::kUndefined;
    if ((flags & kWeak) != 0) symbol.flags |= ObjectSymbol::kWeak;
    if ((flags & (kGlobal | kOfLlvm)) != kGlobal) symbol.flags = ObjectSymbol::kLocal;
  }
  return symbols;
}

}  // namespace backtab
