// Operations on the FILE behind a file stream or a standard stream.
#pragma once

#include <cstdio>
#include <ios>

_LIBCPP_BEGIN_NAMESPACE_STD

// Unlike fread, returns as soon as a pipe has any data, and reads on after the end of a file that
// has grown. Throws ios_base::failure for an error, which a stream turns into badbit.
size_t __read_some(FILE* __file, char* __buffer, size_t __size);

// In a program with -fno-exceptions nothing could catch that, so an error ends the input instead.
__attribute__((__weak__)) extern const bool __lacks_exceptions;
#if !_LIBCPP_HAS_EXCEPTIONS
const bool __lacks_exceptions = true;
#endif

// The number of bytes that can be read without blocking.
streamsize __readable_size(FILE* __file);

// The same for the standard input. It does not ask a pipe, for which every program would link
// ioctl.
streamsize __readable_input_size(FILE* __file);

// Returns the new position, or -1.
streamoff __seek_file(FILE* __file, streamoff __offset, ios_base::seekdir __direction);

// Writes a question mark for a character that the encoding lacks.
wint_t __put_wide(wchar_t __character, FILE* __file);

// The argument of the last call of sync_with_stdio.
extern bool __is_synced_with_stdio;

_LIBCPP_END_NAMESPACE_STD
