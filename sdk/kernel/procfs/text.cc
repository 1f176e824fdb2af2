#include "procfs/text.h"

#include <sys/mman.h>

#include <algorithm>
#include <string_view>

#include "fd/table.h"
#include "fs/context.h"
#include "fs/path_file.h"
#include "host/clock.h"
#include "host/memory.h"
#include "host/random.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "process/machine.h"
#include "process/placement.h"
#include "process/process.h"
#include "signal/pending.h"

namespace kernel {
namespace {

constexpr Nanoseconds kTick = kSecond / 100;

// Not inlined: String's own functions are large.
[[gnu::noinline]] void Append(String& text, std::string_view more) {
  text.append(more.data(), more.size());
}

void AppendKilobytes(String& text, size_t pages) {
  AppendNumber(text, pages * (kPageSize / 1024));
  Append(text, " kB");
}

void AppendHundredths(String& text, uint64_t hundredths) {
  AppendNumber(text, hundredths / 100);
  Append(text, ".");
  AppendNumber(text, hundredths % 100, 10, 2);
}

// A random UUID, of version 4.
struct Uuid {
  uint8_t bytes[16];
};

void AppendUuid(String& text, Uuid& uuid) {
  if (uuid.bytes[6] == 0) {
    host::FillRandom(uuid.bytes);
    uuid.bytes[6] = (uuid.bytes[6] & 0x0f) | 0x40;
    uuid.bytes[8] = (uuid.bytes[8] & 0x3f) | 0x80;
  }
  for (int i = 0; i < 16; ++i) {
    if (i >= 4 && i <= 10 && i % 2 == 0) Append(text, "-");
    AppendNumber(text, uuid.bytes[i], 16, 2);
  }
}

void AppendTarget(String& text, File& file) {
  if (const PathFile* const opened = PathFile::From(&file)) {
    return Append(text, opened->entry().Path());
  }
  if (file.kind() >= File::Kind::kEpoll) {
    static constexpr const char* kNames[] = {"[eventpoll]", "[eventfd]", "[timerfd]",
                                             "[signalfd]",  "inotify",   "[mqueue]"};
    Append(text, "anon_inode:");
    return Append(text,
                  kNames[static_cast<int>(file.kind()) - static_cast<int>(File::Kind::kEpoll)]);
  }
  Status status;
  file.Stat(status);
  if (S_ISCHR(status.mode)) return Append(text, "/dev/tty");
  Append(text, file.kind() == File::Kind::kSocket ? "socket:[" : "pipe:[");
  AppendNumber(text, status.inode);
  Append(text, "]");
}

void AppendLimits(String& text) {
  // A name and a unit for each resource.
  const char* next =
      "cpu time,seconds,file size,bytes,data size,bytes,stack size,bytes,core file size,bytes,"
      "resident set,bytes,processes,processes,open files,files,locked memory,bytes,"
      "address space,bytes,file locks,locks,pending signals,signals,msgqueue size,bytes,"
      "nice priority,,realtime priority,,realtime timeout,us,";
  Append(text, "Limit                     Soft Limit           Hard Limit           Units     \n");
  for (int resource = 0; resource < kResourceCount; ++resource) {
    const size_t start = text.size();
    const Limit limit = GetLimit(resource);
    Append(text, "Max ");
    for (int column = 0; column < 4; ++column) {
      const uint64_t value = column == 1 ? limit.soft : limit.hard;
      if (column == 0 || column == 3) {
        while (*next++ != ',') Append(text, {next - 1, 1});
      } else if (value == kUnlimited) {
        Append(text, "unlimited");
      } else {
        AppendNumber(text, value);
      }
      while (text.size() - start < std::min(26U + 21 * column, 78U)) Append(text, " ");
    }
    Append(text, "\n");
  }
}

void AppendMapping(String& text, const Region& region, const char* name, bool with_sizes) {
  AppendNumber(text, region.begin, 16, 8);
  Append(text, "-");
  AppendNumber(text, region.end, 16, 8);
  Append(text, (region.protection & PROT_READ) != 0 ? " r" : " -");
  Append(text, (region.protection & PROT_WRITE) != 0 ? "w" : "-");
  Append(text, region.shared ? "-s" : "-p");
  Append(text, " 00000000 00:00 0 ");
  Append(text, name);
  if (with_sizes) {
    size_t pages = (region.end - region.begin) / kPageSize;
    for (const char* field : {"\nSize: ", "\nRss: ", "\nPss: ", "\nPrivate_Dirty: "}) {
      Append(text, field);
      AppendKilobytes(text, pages);
      if (region.protection == PROT_NONE) pages = 0;
    }
  }
  Append(text, "\n");
}

// What mmap has not returned is the main stack, the program's data, or its heap.
void AppendMappings(String& text, bool with_sizes) {
  if (ThreadCount() == 0) return;
  const StackRange main_stack = CurrentProcess().main_stack;
  const uintptr_t stack = main_stack.low & ~(kPageSize - 1);
  const uintptr_t stack_end = WholePages(main_stack.low + main_stack.size);
  const uintptr_t memory_end = host::MemoryStart() + ProgramMemorySize();
  std::span<const Region> regions = Regions();
  for (uintptr_t address = host::MemoryStart(); address < memory_end;) {
    Region region = {address, regions.empty() ? memory_end : regions[0].begin,
                     PROT_READ | PROT_WRITE, false};
    const char* name = "";
    if (region.end == address) {
      region = regions[0];
      regions = regions.subspan(1);
    } else if (address == stack) {
      region.end = stack_end;
      name = "[stack]";
    } else {
      if (address < stack) region.end = std::min(region.end, stack);
      const PageRun run = PageRunAt(address, region.end - address);
      region.end = address + run.size;
      if (address > host::MemoryStart() + StaticBytes()) name = "[heap]";
      if (run.owner != PageOwner::kProgram) name = nullptr;
    }
    if (name != nullptr) AppendMapping(text, region, name, with_sizes);
    address = region.end;
  }
}

void AppendExecutable(String& text) {
  const String& path = CurrentProcess().arguments->executable;
  if (!path.empty()) return Append(text, path);
  Append(text, kFirstProgramDirectory);
  Append(text, ProgramName(FirstArguments()));
}

std::string_view StateName(const Thread& thread) {
  const char state = StateOf(thread.process);
  if (state != 0) return state == 'Z' ? "Z (zombie)" : "T (stopped)";
  return thread.task.blocked ? "S (sleeping)" : "R (running)";
}

uint64_t NumberOf(char variable, const Thread& thread, Subject subject) {
  switch (variable) {
    case 'p':
      return ProcessId();
    case 'q':
      return CurrentProcess().parent_id;
    case 'j':
      return CurrentProcess().group;
    case 'J':
      return CurrentProcess().session;
    case 'T':
      return ThreadCount();
    case 'o':
      return CurrentThread().id;
    case 'v':
    case 'V':
      return MeasureMemory().mapped;
    case 'r':
    case 'R':
      return MeasureMemory().resident;
    case 'b':
      return MeasureMemory().mapped * kPageSize;
    case 'K':
      return MeasureMemory().peak;
    case 'A':
      return MeasureMemory().total;
    case 'F':
      return MeasureMemory().total - MeasureMemory().mapped;
    case 't':
      return thread.id;
    case 'N':
      return thread.niceness;
    case 'P':
      return 20 + thread.niceness;
    case 'c':
      return (subject.thread != 0 ? CpuTime(thread.task) : ProcessCpuTime()) / kTick;
    case 'C':
      return (host::Now() - IdleTime()) / kTick;
    case 'i':
    case 'I':
      return IdleTime() / kTick;
    case 'U':
      return host::Now() / kTick;
    case 'L':
      return LoadAverage(100);
    default:
      return (host::WallClock() - host::Now()) / kSecond;
  }
}

// Without those that are ignored by default.
SignalSet IgnoredSignals() {
  SignalSet ignored = 0;
  for (int number = 1; const SignalAction& action : Signals().actions) {
    if (action.handler == SignalAction::kIgnore) ignored |= SetOf(number);
    ++number;
  }
  return ignored;
}

void AppendSignals(String& text, SignalSet set) { AppendNumber(text, set, 16, 16); }

void AppendVariable(String& text, char variable, const Thread& thread, Subject subject) {
  static constinit Uuid boot_id = {};
  Uuid new_id = {};
  switch (variable) {
    case '1':
      return AppendSignals(text, thread.signals.queue.pending());
    case '2':
      return AppendSignals(text, Signals().queue.pending());
    case '3':
      return AppendSignals(text, thread.signals.mask);
    case '4':
      return AppendSignals(text, IgnoredSignals());
    case '5':
      return AppendSignals(text, Signals().handled);
    case 'u':
      return AppendNumber(text, CreationMask(), 8, 4);
    case 'w':
      return Append(text, WorkingDirectory().Path());
    case 'a':
      return AppendArgumentBlock(text);
    case 'e':
      return AppendEnvironmentBlock(text);
    case 'x':
      return AppendExecutable(text);
    case 'l':
      return AppendLimits(text);
    case 'm':
    case 'M':
      return AppendMappings(text, variable == 'M');
    case 'n':
      return Append(text, ThreadName(thread));
    case 's':
      return Append(text, StateName(thread).substr(0, 1));
    case 'S':
      return Append(text, StateName(thread));
    case 'd':
      if (File* const file = Descriptors().Find(subject.descriptor)) AppendTarget(text, *file);
      return;
    case 'h':
      return Append(text, Hostname());
    case 'D':
      for (const Ref<Entry>& disk : Disks()) {
        Append(text, "disk ");
        Append(text, disk->Path());
        Append(text, " backtab rw 0 0\n");
      }
      return;
    case 'E':
      for (uint64_t device = 1; const Ref<Entry>& disk : Disks()) {
        // The device's number is also the mount's id.
        AppendNumber(text, device);
        Append(text, " 1 0:");
        AppendNumber(text, device++);
        Append(text, " / ");
        Append(text, disk->Path());
        Append(text, " rw - backtab disk rw\n");
      }
      return;
    case 'g':
    case 'G':
      return AppendUuid(text, variable == 'g' ? new_id : boot_id);
    case 'V':
    case 'R':
    case 'K':
    case 'A':
    case 'F':
      return AppendKilobytes(text, NumberOf(variable, thread, subject));
    case 'U':
    case 'I':
    case 'L':
      return AppendHundredths(text, NumberOf(variable, thread, subject));
    default:
      return AppendNumber(text, NumberOf(variable, thread, subject));
  }
}

}  // namespace

void AppendNumber(String& text, uint64_t number, unsigned base, int digits) {
  if (number >= base || digits > 1) AppendNumber(text, number / base, base, digits - 1);
  Append(text, {&"0123456789abcdef"[number % base], 1});
}

void Expand(String& text, const char* pattern, Subject subject) {
  Process* const process = FindProcess(subject.process);
  if (process == nullptr) return;
  const ActingAs owner(*process);
  // A zombie has no threads.
  Task idle;
  const Thread ended(*process, idle, process->id);
  const Thread* thread = FindOwnThread(subject.thread != 0 ? subject.thread : process->id);
  if (thread == nullptr && subject.thread != 0) return;
  if (thread == nullptr) thread = &ended;
  for (; *pattern != '\0'; ++pattern) {
    if (*pattern == '$') {
      AppendVariable(text, *++pattern, *thread, subject);
    } else {
      Append(text, {pattern, 1});
    }
  }
}

}  // namespace kernel
