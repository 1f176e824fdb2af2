#include "watch.h"

#include <dirent.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <semaphore.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <climits>
#include <ctime>
#include <optional>
#include <span>
#include <utility>

#include "buffer.h"
#include "checkpoints.h"
#include "frames.h"
#include "inputs.h"

extern "C" {
char* __real_getenv(const char* name);
int __real_setenv(const char* name, const char* value, int overwrites);
int __real_unsetenv(const char* name);
void __real_tzset();
decltype(EVP_RAND_generate) __real_EVP_RAND_generate;
}

namespace preload {
namespace {

constexpr std::string_view kLibrary = "/usr/lib/python3.13/";

// It is off during the calls of this folder's own code.
constinit bool is_watching = false;

// Pieces of output, each after its descriptor and its size.
constinit Buffer output;

// The names of the variables that were let in, each followed by a null character.
constinit Buffer admitted;

constinit std::array<char, 32> process_key = {};

// After tzset, the module `time` reads the clock once, to find the zone's offsets in this year.
constinit bool is_setting_zone = false;

class Pause {
 public:
  Pause() : was_watching_(is_watching) { is_watching = false; }
  Pause(const Pause&) = delete;
  Pause& operator=(const Pause&) = delete;
  ~Pause() { is_watching = was_watching_; }

 private:
  const bool was_watching_;
};

// The arguments of a system call.
using Call = std::span<const long, 6>;

// A result for a call that is not made.
using Answer = std::optional<long>;

template <typename T>
const T* PointerIn(long argument) {
  return reinterpret_cast<const T*>(argument);  // NOLINT(performance-no-int-to-ptr)
}

// The path of a call that begins with a directory and a path. It is null for the descriptor
// itself, and for Python's cache of bytecode, which changes no result.
const char* PathOf(Call call) {
  const char* const path = PointerIn<char>(call[1]);
  if (path == nullptr || *path == '\0' || std::strstr(path, "/__pycache__") != nullptr)
    return nullptr;
  if (*path != '/' && call[0] != AT_FDCWD) Refuse("uses dir_fd for ", path);
  return path;
}

Answer Look(Call call) {
  if (const char* const path = PathOf(call)) Note(Input::kStatus, path);
  return {};
}

Answer Open(Call call) {
  const char* const path = PathOf(call);
  if (path == nullptr || std::strcmp(path, "/dev/null") == 0) return {};
  if ((call[2] & (O_WRONLY | O_RDWR | O_CREAT | O_TRUNC)) != 0) Refuse("can write to ", path);
  if (std::string_view(path).starts_with("/dev/")) Refuse("reads ", path);
  const bool is_search = (call[2] & O_DIRECTORY) != 0 &&
                         CurrentFunction().file == "<frozen importlib._bootstrap_external>";
  Note(is_search ? Input::kModules : Input::kContents, path);
  return {};
}

Answer Change(Call call) {
  if (const char* const path = PathOf(call)) Refuse("changes ", path);
  return {};
}

// Settings often make sure that a directory exists, which it does from the second start on.
Answer MakeDirectory(Call call) {
  const char* const path = PathOf(call);
  Look(call);
  if (path != nullptr && access(path, F_OK) != 0) Refuse("creates ", path);
  return {};
}

Answer Read(Call call) {
  if (call[0] == STDIN_FILENO) Refuse("reads the standard input");
  return {};
}

Answer Close(Call call) {
  if (call[0] >= STDIN_FILENO && call[0] <= STDERR_FILENO) Refuse("closes a standard stream");
  return {};
}

Answer Hold(long file, std::span<const iovec> pieces) {
  if (file != STDOUT_FILENO && file != STDERR_FILENO) return {};
  size_t total = 0;
  for (const auto [base, size] : pieces) {
    ((output += BytesOf(static_cast<int>(file))) += BytesOf(size)) +=
        {static_cast<char*>(base), size};
    total += size;
  }
  return total;
}

Answer Write(Call call) {
  const iovec piece = {const_cast<char*>(PointerIn<char>(call[1])), size_t(call[2])};
  return Hold(call[0], {&piece, 1});
}

Answer WritePieces(Call call) {
  return Hold(call[0], {PointerIn<iovec>(call[1]), size_t(call[2])});
}

Answer ReadHostName(Call /*call*/) {
  // imports.py asks for the other fields.
  if (!CurrentStatement().file.empty()) Note(Input::kHostName);
  return {};
}

bool IsLibraryFile(std::string_view file, std::string_view name) {
  return file.starts_with(kLibrary) && file.substr(kLibrary.size()) == name;
}

// Like the hashes of strings, those of Rust's tables may stay the same. Its standard library asks
// for insecure bytes. The crate ahash may probe with an empty call, and takes 64 bytes for
// pydantic's first schema, before any value can be validated.
bool SeedsRustHashes(Call call, std::string_view function) {
  static constinit bool has_ahash_seed = false;
  if (call[1] == 0 || (call[2] & GRND_INSECURE) != 0) return true;
  return call[1] == 64 && function.find("/pydantic/") != function.npos &&
         !std::exchange(has_ahash_seed, true);
}

// Outside of Python's code it is the seed of hashes. imports.py renews the other secrets.
Answer ReadRandom(Call call) {
  const std::string_view function = CurrentFunction().file;
  if (function.empty() || IsLibraryFile(function, "ssl.py") || SeedsRustHashes(call, function))
    return {};
  const std::string_view module = CurrentStatement().file;
  if (IsLibraryFile(module, "random.py")) return {};
  // billiard is Celery's copy of multiprocessing.
  if ((IsLibraryFile(module, "multiprocessing/process.py") ||
       module.ends_with("/billiard/process.py")) &&
      size_t(call[1]) == process_key.size()) {
    if (process_key == decltype(process_key){})
      getrandom(process_key.data(), process_key.size(), 0);
    return ProcessKey().copy(const_cast<char*>(PointerIn<char>(call[0])), process_key.size());
  }
  Refuse("makes a random value");
}

bool IsApplicationFile(std::string_view file) {
  return !file.starts_with(kLibrary) && !file.starts_with("/packages");
}

// Libraries expect to run for months, so nothing that matters depends on when they were imported.
// OpenSSL notes when it has seeded its generators, which imports.py does again.
Answer ReadClock(Call /*call*/) {
  if (std::exchange(is_setting_zone, false) || IsLibraryFile(CurrentFunction().file, "ssl.py"))
    return {};
  if (HasCallerIn(IsApplicationFile)) Refuse("reads the clock");
  return {};
}

Answer Bind(Call call) {
  const auto* const address = PointerIn<sockaddr>(call[1]);
  if (address != nullptr && address->sa_family == AF_UNIX) Refuse("names a socket");
  return {};
}

Answer Limit(Call call) {
  if (call[2] != 0) Refuse("changes a resource limit");
  return {};
}

// A download may work at the next start, so neither a checkpoint nor a refusal must keep its
// failure.
long Checked(long result) {
  if (is_watching && result == -EIO) StartNormally("a file could not be read");
  return result;
}

// It happens once, since the imports may change the variable.
void Admit(std::string_view name) {
  for (std::string_view rest = admitted.view(); !rest.empty();) {
    if (TakeUntil(rest, '\0') == name) return;
  }
  const size_t offset = admitted.view().size();
  (admitted += name) += BytesOf('\0');
  if (const char* const value = GivenVariable(name))
    __real_setenv(admitted.c_str() + offset, value, 1);
}

void AdmitAll() {
  for (char** each = start.environment; *each != nullptr; ++each) {
    std::string_view variable = *each;
    Admit(TakeUntil(variable, '='));
  }
}

}  // namespace

void BeginWatch() {
  static char* nothing = nullptr;
  environ = &nothing;
  is_watching = true;
}

void AdmitVariable(const char* name) {
  if (!is_watching || name == nullptr) return;
  Admit(name);
  Note(Input::kVariable, name);
}

void AdmitEnvironment() {
  if (!is_watching) return;
  AdmitAll();
  Note(Input::kEnvironment);
}

std::string_view ProcessKey() { return {process_key.data(), process_key.size()}; }

void EndWatch() {
  is_watching = false;
  DIR* const directory = opendir("/proc/self/fd");
  if (directory == nullptr) StartNormally("/proc cannot be read");
  while (const dirent* const entry = readdir(directory)) {
    const long file = std::strtol(entry->d_name, nullptr, 10);
    if (file <= STDERR_FILENO || file == dirfd(directory)) continue;
    char target[PATH_MAX] = {};
    readlinkat(dirfd(directory), entry->d_name, target, sizeof target - 1);
    Refuse("keeps a file open: ", target);
  }
  closedir(directory);
}

void CatchUp() {
  AdmitAll();
  for (std::string_view rest = output.view(); !rest.empty();) {
    const auto file = Take<int>(rest);
    const auto size = Take<size_t>(rest);
    WriteAll(file, rest.substr(0, size));
    rest.remove_prefix(size);
  }
}

void Refuse(std::string_view deed, std::string_view object) {
  const auto [file, line] = CurrentStatement();
  Buffer reason;
  reason += file.empty() ? "an import" : file;
  char digits[16] = ":";
  if (!file.empty()) reason += {digits, std::to_chars(digits + 1, std::end(digits), line).ptr};
  ((reason += " ") += deed) += object;
  reason += "; do that later, or preload only modules that do not";
  GiveUp(reason.view());
}

void GiveUp(std::string_view reason) {
  is_watching = false;
  SaveRefusal(reason);
  StartNormally(reason);
}

void StartNormally(std::string_view reason) {
  is_watching = false;
  for (const std::string_view part :
       {{"backtab: Python starts without preload, because "}, reason, {"\n"}}) {
    WriteAll(STDERR_FILENO, part);
  }
  CloseCheckpoints();
  // These would survive exec, and the C library blocks signals around fork and a thread's start.
  for (int number = 1; number < _NSIG; ++number)
    signal(number, sigismember(&start.ignored, number) == 1 ? SIG_IGN : SIG_DFL);
  sigprocmask(SIG_SETMASK, &start.blocked, nullptr);
  umask(start.file_mask);
  close_range(STDERR_FILENO + 1, UINT_MAX, 0);
  execve("/proc/self/exe", start.arguments, start.environment);
  __builtin_trap();
}

extern "C" {

char* __wrap_getenv(const char* name) {
  AdmitVariable(name);
  return __real_getenv(name);
}

int __wrap_setenv(const char* name, const char* value, int overwrites) {
  AdmitVariable(name);
  return __real_setenv(name, value, overwrites);
}

int __wrap_unsetenv(const char* name) {
  AdmitVariable(name);
  return __real_unsetenv(name);
}

// All of OpenSSL's random values come from here, also the keys that `cryptography` makes.
int __wrap_EVP_RAND_generate(EVP_RAND_CTX* generator, unsigned char* bytes, size_t size,
                             unsigned strength, int reseeds, const unsigned char* input,
                             size_t input_size) {
  if (is_watching && !IsLibraryFile(CurrentFunction().file, "ssl.py"))
    Refuse("makes a random value");
  return __real_EVP_RAND_generate(generator, bytes, size, strength, reseeds, input, input_size);
}

void __wrap_tzset() {
  __real_tzset();
  is_setting_zone = is_watching;
}

// Timeouts and the interpreter's diagnostics read a clock, and keep nothing of it.
#define UNWATCHED(Result, name, parameters, arguments) \
  Result __real_##name parameters;                     \
  Result __wrap_##name parameters {                    \
    const Pause pause;                                 \
    return __real_##name arguments;                    \
  }
UNWATCHED(int, PyTime_MonotonicRaw, (int64_t* time), (time))
UNWATCHED(int, PyTime_PerfCounterRaw, (int64_t* time), (time))
UNWATCHED(int64_t, _PyDeadline_Init, (int64_t timeout), (timeout))
UNWATCHED(int64_t, _PyDeadline_Get, (int64_t deadline), (deadline))
UNWATCHED(int, sem_clockwait, (sem_t * semaphore, clockid_t clock, const timespec* deadline),
          (semaphore, clock, deadline))

// The seed may be a time that a library was allowed to read.
#define SEEDING(name, Seed)                              \
  void __real_##name(Seed seed);                         \
  void __wrap_##name(Seed seed) {                        \
    if (is_watching) Refuse("seeds a random generator"); \
    __real_##name(seed);                                 \
  }
SEEDING(srand, unsigned)
SEEDING(srandom, unsigned)
SEEDING(srand48, long)

#define WRAP(name, statement)                                          \
  long __real_##name(long, long, long, long, long, long);              \
  long __wrap_##name(long a, long b, long c, long d, long e, long f) { \
    if (is_watching) [[unlikely]] {                                    \
      const Pause pause;                                               \
      statement;                                                       \
    }                                                                  \
    return Checked(__real_##name(a, b, c, d, e, f));                   \
  }
#define CHECKED(name, check) \
  WRAP(__kernel_##name,      \
       if (const Answer answer = check(std::array{a, b, c, d, e, f})) return *answer)
#define REFUSED(name, deed) WRAP(__kernel_##name, Refuse(deed))
#include "watched_calls.def"

}  // extern "C"

}  // namespace preload
