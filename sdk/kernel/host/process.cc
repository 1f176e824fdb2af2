#include "host/process.h"

#include <cstdint>

#include "host/streams.h"
#include "host/wasi.h"

namespace kernel::host {

using WasiString = WasiList<char>;

struct WasiVariable {
  WasiString name;
  WasiString value;
};

struct WasiOptionalString {
  bool present;
  WasiString value;
};

WASI_IMPORT("cli/environment", "get-arguments") void wasi_get_arguments(WasiList<WasiString>*);
WASI_IMPORT("cli/environment", "get-environment")
void wasi_get_environment(WasiList<WasiVariable>*);
WASI_IMPORT("cli/environment", "initial-cwd") void wasi_initial_cwd(WasiOptionalString*);

// The C library has two versions of this, one of them for hosts without exit-with-code.
extern "C" [[noreturn]] void backtab_host_exit(int status);

// Defined by the linker.
extern "C" char __stack_low[], __stack_high[];

namespace {

constinit int fatal_signal = 0;

// Appends the string and frees it.
void MoveTo(String& block, WasiString text) {
  // jco allocates nothing for an empty string, and returns the address 1.
  if (text.size == 0) return;
  block.append(text.items, text.size);
  FreeResult(text.items);
}

void MoveTo(String& block, WasiString text, char terminator) {
  MoveTo(block, text);
  block.append(&terminator, 1);
}

}  // namespace

void WriteDiagnostic(std::string_view text) {
  WriteFully(Stream::kError, {reinterpret_cast<const uint8_t*>(text.data()), text.size()});
}

size_t AppendArguments(String& block) {
  WasiList<WasiString> arguments;
  wasi_get_arguments(&arguments);
  for (const WasiString argument : arguments.span()) MoveTo(block, argument, '\0');
  FreeResult(arguments.items);
  return arguments.size;
}

size_t AppendEnvironment(String& block) {
  WasiList<WasiVariable> variables;
  wasi_get_environment(&variables);
  for (const WasiVariable& variable : variables.span()) {
    MoveTo(block, variable.name, '=');
    MoveTo(block, variable.value, '\0');
  }
  FreeResult(variables.items);
  return variables.size;
}

String InitialDirectory() {
  WasiOptionalString directory;
  wasi_initial_cwd(&directory);
  String path;
  if (directory.present) MoveTo(path, directory.value);
  return path;
}

uintptr_t MainStackBegin() { return reinterpret_cast<uintptr_t>(__stack_low); }
size_t MainStackSize() { return reinterpret_cast<uintptr_t>(__stack_high) - MainStackBegin(); }

void NoteFatalSignal(int number) { fatal_signal = number; }

extern "C" __attribute__((export_name("backtab:fatal-signal"))) int backtab_fatal_signal() {
  return fatal_signal;
}

void Exit(int status) { backtab_host_exit(status); }

}  // namespace kernel::host
