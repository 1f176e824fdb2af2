// Gives musl's iconv the behavior of glibc's that programs rely on. README.md lists the
// differences.
//
// musl converts whole blocks. Only a block in which it has replaced a character is converted again,
// one character at a time. All state is kept here, because musl's can be neither rewound nor reset.
// Its converters without state are only numbers, and need not be closed.

#include <iconv.h>
#include <strings.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <cwchar>
#include <new>
#include <string_view>

#include "transliterations.h"

extern "C" {
decltype(iconv) __musl_iconv;
decltype(iconv_open) __musl_iconv_open;
}

namespace {

constexpr size_t kFailed = -1;

iconv_t NoConverter() {
  return reinterpret_cast<iconv_t>(-1);  // NOLINT(performance-no-int-to-ptr)
}

// The unread part of an input, or the free part of an output.
struct Buffer {
  char* next;
  size_t left;

  uint8_t operator[](size_t index) const { return next[index]; }

  void Skip(size_t size) {
    next += size;
    left -= size;
  }

  bool Append(std::string_view bytes) {
    if (bytes.size() > left) return false;
    memcpy(next, bytes.data(), bytes.size());
    Skip(bytes.size());
    return true;
  }
};

size_t Musl(iconv_t converter, Buffer& in, Buffer& out) {
  return __musl_iconv(converter, &in.next, &in.left, &out.next, &out.left);
}

// The name of an encoding as musl has it: only its letters in lower case, and its digits.
class Name {
 public:
  // Ignores the suffixes.
  explicit Name(const char* name) {
    const char* const slashes = strstr(name, "//");
    const std::string_view base(name, slashes ? slashes - name : strlen(name));
    for (const char c : base) {
      const bool counts = (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
      if (counts && size_ < sizeof text_ - 1) text_[size_++] = static_cast<char>(c | 32);
    }
    // To musl, an empty name means UTF-8.
    if (size_ == 0) *this = Name(base.empty() ? "utf8" : "unknown");
  }

  const char* text() const { return text_; }

  template <typename... Prefixes>
  bool StartsWith(Prefixes... prefixes) const {
    return (std::string_view(text_, size_).starts_with(prefixes) || ...);
  }

  bool operator==(std::string_view name) const { return std::string_view(text_, size_) == name; }

 private:
  char text_[24] = {};
  size_t size_ = 0;
};

bool HasSuffix(const char* name, const char* suffix) {
  for (const char* word = strstr(name, "//"); word && *word;) {
    word += strspn(word, "/, ");
    const size_t size = strcspn(word, "/, ");
    if (size == strlen(suffix) && strncasecmp(word, suffix, size) == 0) return true;
    word += size;
  }
  return false;
}

// The character sets of ISO-2022-JP, in the order of their escape sequences.
enum Shift : uint8_t { kAscii, kRoman, kKanji, kOldKanji, kKatakana };
constexpr std::string_view kEscapes[] = {"\033(B", "\033(J", "\033$B", "\033$@", "\033(I"};

// An encoding, and the one without state through which musl converts it.
struct Encoding {
  explicit Encoding(const char* text) : name(text), stateless(name) {
    if (name.StartsWith("utf16", "ucs2")) unit = 2;
    if (name.StartsWith("utf32", "ucs4", "wchart")) unit = 4;
    if (name == "utf16") stateless = Name("utf16be");
    if (name == "utf32") stateless = Name("utf32be");
    if (name == "ucs2") stateless = Name("ucs2be");
    if (name == "ucs4") stateless = Name("ucs4be");
    has_open_byte_order = unit > 1 && name != stateless.text();
    if (has_shifts) stateless = Name("eucjp");
    // GBK stops at the sequences of four bytes, which musl misreads.
    if (name == "gb18030") stateless = Name("gbk");
  }

  // Whether no character of an East Asian encoding begins with this byte.
  bool IsStray(uint8_t byte) const {
    if (name.StartsWith("shiftjis", "sjis", "cp932")) return byte == 0xa0 || byte > 0xfc;
    if (name == "eucjp" && byte >= 0x80 && byte <= 0xa0) return byte != 0x8e && byte != 0x8f;
    return byte == 0xff &&
           name.StartsWith("euc", "gb", "big", "ks", "cp936", "cp949", "cp950", "windows936");
  }

  Name name;
  Name stateless;
  size_t unit = 1;
  bool has_open_byte_order;
  bool has_shifts = name == "iso2022jp";
  Shift shift = kAscii;
};

// What a sequence of the input stands for: nothing, a character, or in Big5 a letter and an accent.
struct Decoded {
  size_t size = 0;
  int error = 0;
  wchar_t text[2] = {};
  size_t length = 0;
};

Decoded Decode(iconv_t decoder, Buffer in) {
  Decoded decoded{.size = in.left};
  Buffer out{reinterpret_cast<char*>(decoded.text), sizeof decoded.text};
  if (Musl(decoder, in, out) == kFailed) decoded.error = errno;
  decoded.length = (sizeof decoded.text - out.left) / sizeof(wchar_t);
  return decoded;
}

// The sequences of four bytes number the characters that have no shorter one.
Decoded DecodeLongGb18030(Buffer in) {
  constexpr int kFirstAfterSurrogates = 33469, kLastInFirstPlane = 39419, kSecondPlane = 189000;
  if (in.left < 4) return {.error = EINVAL};
  if (in[2] < 0x81 || in[2] > 0xfe || in[3] < '0' || in[3] > '9')
    return {.size = 1, .error = EILSEQ};
  int number = (((in[0] - 0x81) * 10 + in[1] - '0') * 126 + in[2] - 0x81) * 10 + in[3] - '0';
  if (number >= kSecondPlane && number < kSecondPlane + 0x100000)
    return {.size = 4, .text = {0x10000 + number - kSecondPlane}, .length = 1};
  if (number > kLastInFirstPlane) return {.size = 4, .error = EILSEQ};
  // musl counts the surrogates too.
  if (number >= kFirstAfterSurrogates) number += 0x800;
  char bytes[] = {
      static_cast<char>(0x81 + number / 12600), static_cast<char>('0' + number / 1260 % 10),
      static_cast<char>(0x81 + number / 10 % 126), static_cast<char>('0' + number % 10)};
  return Decode(__musl_iconv_open("wchart", "gb18030"), {bytes, sizeof bytes});
}

class Converter {
 public:
  Converter(const char* to, const char* from)
      : from_(from),
        to_(to),
        ignores_(HasSuffix(to, "ignore")),
        transliterates_(HasSuffix(to, "translit")) {
    if (to_.name.StartsWith("ucs2")) {
      replacement_ = '\xfd';  // Of U+FFFD.
    } else if (to_.unit == 1 && to_.name != "utf8" && to_.name != "char") {
      replacement_ = to_.name == "ibm1047" || to_.name == "cp1047" ? '\x5c' : '*';
    }
    Restart();
  }

  bool Open() {
    direct_ = __musl_iconv_open(to_.stateless.text(), from_.stateless.text());
    if (direct_ != NoConverter()) return true;
    // musl reads GBK, Big5 and EUC-KR, but cannot write them, and libxml2 opens both directions.
    // Their ASCII is enough for its character references. A suffix would drop all other text.
    if (ignores_ || transliterates_) return false;
    if (__musl_iconv_open("utf8", to_.stateless.text()) == NoConverter()) return false;
    to_.stateless = Name("ascii");
    direct_ = __musl_iconv_open("ascii", from_.stateless.text());
    return direct_ != NoConverter();
  }

  // Returns 0 or an error number. `losses` counts the sequences that were dropped or replaced.
  int Convert(Buffer& in, Buffer& out, size_t& losses) {
    if (expects_mark_ && in.left > 0) {
      if (in.left < from_.unit) return EINVAL;
      ReadByteOrderMark(in);
    }
    while (in.left > 0) {
      const char* checked_end = in.next;
      if (!from_.has_shifts && !to_.has_shifts) {
        const Buffer in_before = in, out_before = out;
        const size_t size = replacement_ ? std::min(in.left, kBlock) : in.left;
        Buffer block{in.next, size};
        const size_t result = Musl(direct_, block, out);
        in.Skip(size - block.left);
        // musl's count of replacements is lost with an error, and leaves out those in UCS-2.
        const bool is_exact = !replacement_ || (result == 0 && to_.unit == 1) ||
                              !memchr(out_before.next, replacement_, out_before.left - out.left);
        if (is_exact && result != kFailed) continue;
        if (is_exact && errno == E2BIG) return E2BIG;
        if (!is_exact) {
          checked_end = in.next;
          in = in_before;
          out = out_before;
        }
      }
      do {
        if (const int error = ConvertSequence(in, out, losses)) return error;
      } while (in.next < checked_end);
    }
    return 0;
  }

  // Ends a text. Without `out`, its last escape sequence is dropped.
  int Finish(Buffer* out) {
    if (out && to_.shift != kAscii && !out->Append(kEscapes[kAscii])) return E2BIG;
    Restart();
    return 0;
  }

 private:
  static constexpr size_t kBlock = 512;

  void Restart() {
    from_.shift = to_.shift = kAscii;
    expects_mark_ = from_.has_open_byte_order;
  }

  // Without a mark, the order stays as it was.
  void ReadByteOrderMark(Buffer& in) {
    expects_mark_ = false;
    const bool is_little = memcmp(in.next, "\xff\xfe\0\0", from_.unit) == 0;
    if (!is_little && memcmp(in.next, &"\0\0\xfe\xff"[4 - from_.unit], from_.unit) != 0) return;
    in.Skip(from_.unit);
    char name[8];
    stpcpy(stpcpy(name, from_.name.text()), is_little ? "le" : "be");
    from_.stateless = Name(name);
    direct_ = __musl_iconv_open(to_.stateless.text(), name);
    decoder_ = nullptr;
  }

  int ConvertSequence(Buffer& in, Buffer& out, size_t& losses) {
    // Most converters never get here, and opening takes longer than converting a word.
    if (!decoder_) decoder_ = __musl_iconv_open("wchart", from_.stateless.text());
    if (!encoder_) encoder_ = __musl_iconv_open(to_.stateless.text(), "wchart");
    const Decoded decoded = from_.has_shifts ? ReadShifted(in) : Read(in);
    int error = decoded.error ? decoded.error : Write({decoded.text, decoded.length}, out);
    if (error == EILSEQ) {
      if (transliterates_ && !decoded.error) error = Transliterate(decoded.text[0], out);
      if (error == EILSEQ && ignores_) error = 0;
      ++losses;
    }
    if (!error) in.Skip(decoded.size);
    return error;
  }

  // The size of an invalid sequence is what //IGNORE skips.
  Decoded Read(Buffer in) const {
    if (from_.name == "gb18030" && in.left > 1 && in[0] > 0x80 && in[0] < 0xff && in[1] >= '0' &&
        in[1] <= '9') {
      return DecodeLongGb18030(in);
    }
    // musl would take the next byte with it.
    if (from_.IsStray(in[0])) return {.size = 1, .error = EILSEQ};
    Decoded decoded{.error = EINVAL};
    while (decoded.error == EINVAL && decoded.size + from_.unit <= in.left)
      decoded = Decode(decoder_, {in.next, decoded.size + from_.unit});
    if (decoded.error != EILSEQ) return decoded;
    // The rest of an unassigned character must not be read as the start of another.
    const bool is_euc = from_.name.StartsWith("euc", "gb2312", "ks", "cp949");
    const bool is_pair = decoded.size == 2 && from_.unit == 1 && from_.name != "utf8" &&
                         in[0] > 0x80 && in[0] < 0xff && in[1] >= (is_euc ? 0xa1 : 0x40);
    decoded.size = is_pair ? 2 : from_.unit;
    if (is_pair && from_.name == "eucjp" && in[0] == 0x8f) {
      if (in.left < 3) return {.error = EINVAL};
      if (in[2] >= 0xa1) decoded.size = 3;
    }
    return decoded;
  }

  Decoded ReadShifted(Buffer in) {
    const uint8_t first = in[0];
    if (first == '\033') {
      if (in.left < 3) return {.error = EINVAL};
      const auto* const escape = std::ranges::find(kEscapes, std::string_view(in.next, 3));
      if (escape == std::end(kEscapes)) return {.size = 1, .error = EILSEQ};
      from_.shift = static_cast<Shift>(escape - kEscapes);
      return {.size = 3};
    }
    if (first >= 0x80) return {.size = 1, .error = EILSEQ};
    if (from_.shift == kRoman && (first == '\\' || first == '~'))
      return {.size = 1, .text = {first == '~' ? L'‾' : L'¥'}, .length = 1};
    if (from_.shift <= kRoman || first <= ' ' || first == 0x7f)
      return {.size = 1, .text = {first}, .length = 1};
    // EUC-JP has the same codes, with the highest bits set.
    const size_t size = from_.shift == kKatakana ? 1 : 2;
    if (in.left < size) return {.error = EINVAL};
    const uint8_t last = in[size - 1];
    if (last <= ' ' || last >= 0x7f) return {.size = 1, .error = EILSEQ};
    char bytes[] = {static_cast<char>(size == 1 ? 0x8e : first | 0x80),
                    static_cast<char>(last | 0x80)};
    Decoded decoded = Decode(decoder_, {bytes, sizeof bytes});
    decoded.size = size;
    return decoded;
  }

  int Transliterate(wchar_t code, Buffer& out) {
    for (const auto& [first, last] : kOmitted) {
      if (code >= first && code <= last) return 0;
    }
    for (const auto& [characters, text] : kTransliterations) {
      if (!std::ranges::binary_search(characters, code)) continue;
      if (const int error = Write(text, out); error != EILSEQ) return error;
    }
    return Write(L"?", out);
  }

  // Writes all of a short text, or none of it.
  int Write(std::wstring_view text, Buffer& out) {
    char bytes[64];
    Buffer draft{bytes, sizeof bytes};
    Shift shift = to_.shift;
    for (const wchar_t code : text) {
      if (!(to_.has_shifts ? EncodeShifted(code, shift, draft) : Encode(code, draft)))
        return EILSEQ;
    }
    if (!out.Append({bytes, draft.next})) return E2BIG;
    to_.shift = shift;
    return 0;
  }

  bool Encode(wchar_t code, Buffer& out) const {
    if (replacement_ && code > 0xffff) return false;
    Buffer in{reinterpret_cast<char*>(&code), sizeof code};
    const char* const start = out.next;
    // In Shift JIS, musl also counts the yen sign and the overline, whose bytes are right.
    return Musl(encoder_, in, out) == 0 || *start != replacement_;
  }

  bool EncodeShifted(wchar_t code, Shift& shift, Buffer& out) const {
    char bytes[2] = {static_cast<char>(code)};
    Shift needed = kAscii;
    if (code == L'¥' || code == L'‾') {
      needed = kRoman;
      bytes[0] = code == L'¥' ? '\\' : '~';
    } else if (code >= 0x80) {
      Buffer euc{bytes, sizeof bytes};
      if (!Encode(code, euc)) return false;
      needed = bytes[0] == '\x8e' ? kKatakana : kKanji;
      if (needed == kKatakana) bytes[0] = bytes[1];
      for (char& byte : bytes) byte &= 0x7f;
    } else if (shift == kRoman && code > ' ' && code != '\\' && code != '~') {
      needed = kRoman;
    }
    if (needed != shift) out.Append(kEscapes[needed]);
    shift = needed;
    return out.Append({bytes, needed == kKanji ? 2U : 1U});
  }

  Encoding from_;
  Encoding to_;
  bool ignores_;
  bool transliterates_;
  // A byte of what musl writes for a character that the target lacks. 0 if it lacks none.
  char replacement_ = 0;
  bool expects_mark_ = false;
  iconv_t direct_ = nullptr;
  iconv_t decoder_ = nullptr;
  iconv_t encoder_ = nullptr;
};

}  // namespace

extern "C" {

iconv_t iconv_open(const char* to, const char* from) {
  const int earlier_error = errno;
  Converter converter(to, from);
  if (!converter.Open()) {
    errno = EINVAL;
    return NoConverter();
  }
  errno = earlier_error;
  // C programs are linked without the C++ library.
  void* const memory = malloc(sizeof converter);
  return memory ? new (memory) Converter(converter) : NoConverter();
}

size_t iconv(iconv_t handle, char** in, size_t* in_left, char** out, size_t* out_left) {
  if (handle == NoConverter()) {
    errno = EBADF;
    return kFailed;
  }
  // PHP's iconv_strlen reads errno also after success.
  const int earlier_error = errno;
  auto& converter = *static_cast<Converter*>(handle);
  const bool has_output = out && *out;
  char nothing = 0;
  Buffer output = has_output ? Buffer{*out, *out_left} : Buffer{&nothing, 0};
  size_t losses = 0;
  int error = 0;
  if (in && *in) {
    Buffer input{*in, *in_left};
    error = converter.Convert(input, output, losses);
    *in = input.next;
    *in_left = input.left;
  } else {
    error = converter.Finish(has_output ? &output : nullptr);
  }
  if (has_output) {
    *out = output.next;
    *out_left = output.left;
  }
  errno = error ? error : earlier_error;
  return error ? kFailed : losses;
}

int iconv_close(iconv_t handle) {
  if (handle == NoConverter()) {
    errno = EBADF;
    return -1;
  }
  free(handle);
  return 0;
}

}  // extern "C"
