// The part of <__additions/files.h> that every program with <iostream> links.
#include <__additions/files.h>
#include <stdio_ext.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cwchar>
#include <limits>

_LIBCPP_BEGIN_NAMESPACE_STD

bool __is_synced_with_stdio = true;

streamsize __readable_input_size(FILE* file) {
  const int saved_errno = errno;
  const int descriptor = fileno(file);
  auto size = static_cast<off_t>(__freadahead(file));
  if (const off_t position = lseek(descriptor, 0, SEEK_CUR); position >= 0) {
    size += max<off_t>(lseek(descriptor, 0, SEEK_END) - position, 0);
    lseek(descriptor, position, SEEK_SET);
  }
  errno = saved_errno;
  return static_cast<streamsize>(min<off_t>(size, numeric_limits<streamsize>::max()));
}

streamoff __seek_file(FILE* file, streamoff offset, ios_base::seekdir direction) {
  int whence = SEEK_CUR;
  if (direction != ios_base::cur) whence = direction == ios_base::beg ? SEEK_SET : SEEK_END;
  const bool moves = offset != 0 || whence != SEEK_CUR;
  return moves && fseeko(file, offset, whence) != 0 ? -1 : ftello(file);
}

// fputwc would tie the stream to the present locale, also for wprintf.
wint_t __put_wide(wchar_t character, FILE* file) {
  char bytes[MB_LEN_MAX] = "?";
  size_t size = wcrtomb(bytes, character, nullptr);
  if (size == static_cast<size_t>(-1)) size = 1;
  return fwrite(bytes, 1, size, file) == size ? character : WEOF;
}

_LIBCPP_END_NAMESPACE_STD
