// The part of <__additions/files.h> that only <fstream> needs.
#include <__additions/files.h>
#include <stdio_ext.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

_LIBCPP_BEGIN_NAMESPACE_STD
namespace {

// Makes at most one system call, and returns -1 if that fails.
ssize_t ReadOnce(FILE* file, char* buffer, size_t size) {
  if (size >= BUFSIZ && __freadahead(file) == 0) return read(fileno(file), buffer, size);
  clearerr(file);
  const int first = getc(file);
  if (first == EOF) return ferror(file) ? -1 : 0;
  buffer[0] = static_cast<char>(first);
  return static_cast<ssize_t>(1 + fread(buffer + 1, 1, min(size - 1, __freadahead(file)), file));
}

}  // namespace

size_t __read_some(FILE* file, char* buffer, size_t size) {
  for (;;) {
    const ssize_t count = ReadOnce(file, buffer, size);
    if (count >= 0) return static_cast<size_t>(count);
    if (errno == EINTR) continue;
    if (&__lacks_exceptions != nullptr) return 0;
    throw ios_base::failure("basic_filebuf::underflow error reading the file",
                            error_code(errno, generic_category()));
  }
}

streamsize __readable_size(FILE* file) {
  if (const streamsize size = __readable_input_size(file); size > 0) return size;
  const int saved_errno = errno;
  int size = 0;
  if (ioctl(fileno(file), FIONREAD, &size) != 0) errno = saved_errno;
  return max(size, 0);
}

_LIBCPP_END_NAMESPACE_STD
