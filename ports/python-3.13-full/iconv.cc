// Gives libxml2 the behavior of glibc's iconv that it relies on. With musl's, lxml would lose text.

#include <iconv.h>

#include <cerrno>

extern "C" {

decltype(iconv) __real_iconv;
decltype(iconv_open) __real_iconv_open;

// musl miscounts the characters of GB18030 beyond U+FFFF, such as emoji. They are in order. A
// converter without state is only a number, so the same one opens each time.
static size_t ConvertOne(iconv_t converter, char** in, size_t* size, char** out, size_t* out_left) {
  static const iconv_t kGb18030 = __real_iconv_open("UTF-8", "GB18030");
  static const iconv_t kWide = __real_iconv_open("UTF-8", "WCHAR_T");
  const auto* const bytes = reinterpret_cast<unsigned char*>(*in);
  if (converter != kGb18030 || *size != 4 || bytes[0] < 0x90 || bytes[2] < 0x81 ||
      bytes[2] > 0xfe || bytes[3] < '0' || bytes[3] > '9') {
    return __real_iconv(converter, in, size, out, out_left);
  }
  wchar_t code = 0x10000 + (bytes[0] - 0x90) * 12600 + (bytes[1] - '0') * 1260 +
                 (bytes[2] - 0x81) * 10 + (bytes[3] - '0');
  char* wide = reinterpret_cast<char*>(&code);
  return __real_iconv(kWide, &wide, size, out, out_left);
}

// musl writes a star for a character that the encoding lacks. After an error, libxml2 writes a
// character reference. So this converts one character at a time, and takes such a star back.
size_t __wrap_iconv(iconv_t converter, char** in, size_t* in_left, char** out, size_t* out_left) {
  constexpr size_t kFailed = -1;
  if (in == nullptr || *in == nullptr) return __real_iconv(converter, in, in_left, out, out_left);
  for (size_t size = 1; *in_left > 0;) {
    char *from = *in, *to = *out;
    size_t from_left = size, to_left = *out_left;
    const size_t result = ConvertOne(converter, &from, &from_left, &to, &to_left);
    if (result == kFailed && errno == EINVAL && size < *in_left) {
      ++size;
      continue;
    }
    if (result != 0) {
      if (result != kFailed) errno = EILSEQ;
      return kFailed;
    }
    *in += size;
    *in_left -= size;
    *out = to;
    *out_left = to_left;
    size = 1;
  }
  return 0;
}

// musl reads GBK, Big5 and EUC-KR, but cannot write them, and libxml2 needs both directions. They
// include ASCII, in which it writes character references.
iconv_t __wrap_iconv_open(const char* to, const char* from) {
  const auto failed = reinterpret_cast<iconv_t>(-1);  // NOLINT(performance-no-int-to-ptr)
  iconv_t converter = __real_iconv_open(to, from);
  if (converter != failed) return converter;
  converter = __real_iconv_open(from, to);
  if (converter == failed) return failed;
  iconv_close(converter);
  return __real_iconv_open("ASCII", from);
}

}  // extern "C"
