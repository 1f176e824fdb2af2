#include "procfs/text.h"

#include <sys/mman.h>

#include <algorithm>
#include <bit>
#include <cstdlib>
#include <string_view>

#include "fs/context.h"
#include "host/clock.h"
#include "host/memory.h"
#include "host/random.h"
#include "mm/mappings.h"
#include "mm/pages.h"
#include "process/machine.h"
#include "process/placement.h"
#include "process/process.h"
#include "process/processors.h"
#include "procfs/job.h"
#include "signal/pending.h"

namespace kernel {
namespace {

constexpr Nanoseconds kTick = kSecond / 100;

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
  const StackRange main_stack = CurrentProcess().main_stack;
  const uintptr_t stack = main_stack.low & ~(kPageSize - 1);
  const uintptr_t stack_end = WholePages(main_stack.low + main_stack.size);
  const uintptr_t memory_end = host::MemoryStart() + ProgramMemorySize();
  RegionSlice regions = Regions();
  for (uintptr_t address = host::MemoryStart(); address < memory_end;) {
    Region region = {address, regions.empty() ? memory_end : regions.front().begin,
                     PROT_READ | PROT_WRITE, false};
    const char* name = "";
    if (region.end == address) {
      region = regions.front();
      ++regions.first;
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

std::string_view StateName(const Thread& thread) {
  if (IsZombie(thread)) return "Z (zombie)";
  if (StateOf(thread.process) == 'T') return "T (stopped)";
  return thread.task.blocked ? "S (sleeping)" : "R (running)";
}

void AppendEscapedName(String& text, const Thread& thread) {
  for (const char letter : ThreadName(thread)) {
    if (letter == '\n' || letter == '\\') Append(text, "\\");
    Append(text, {letter == '\n' ? "n" : &letter, 1});
  }
}

MemoryUse MemoryOf(const Thread& thread) {
  return IsZombie(thread) ? MemoryUse{} : MeasureMemory();
}

uint64_t NumberOf(char variable, const Thread& thread) {
  const Process& process = thread.process;
  switch (variable) {
    case 'p':
      return process.id;
    case 'q':
      return process.parent_id;
    case 'j':
      return process.group;
    case 'J':
      return process.session;
    case 'T':
      return CountThreadsAndZombie(process);
    case 'f':
      if (IsZombie(thread)) return 0;
      return std::bit_ceil<unsigned>(std::max(process.descriptors.size(), 64));
    case 'N':
      return process.settings.no_new_privileges;
    case 'v':
    case 'V':
      return MemoryOf(thread).mapped;
    case 'r':
    case 'R':
      return MemoryOf(thread).resident;
    case 'K':
      return MemoryOf(thread).peak;
    case 'A':
      return MeasureMemory().total;
    case 'F':
      return MeasureMemory().total - MeasureMemory().mapped;
    case 't':
      return thread.id;
    case 'P':
      return host::ProcessorCount();
    case 'c':
      return (host::Now() - IdleTime()) / kTick * host::ProcessorCount();
    case 'y':
      return IdleTime() / kTick * host::ProcessorCount();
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
      return BootTime() / kSecond;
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

// Fields 4 to 52 of proc(5). There are no page faults, and all CPU time is user time.
void AppendStatNumbers(String& text, const Thread& thread, bool is_task) {
  const Process& process = thread.process;
  const JobFields job = CurrentJobFields();
  const MemoryUse memory = MemoryOf(thread);
  const auto address = [&](uintptr_t base, size_t offset) {
    return static_cast<int64_t>(base != 0 && !IsZombie(thread) ? base + offset : 0);
  };
  // The sets are from before the real-time signals.
  const auto signals = [](SignalSet set) { return static_cast<int64_t>(set & INT32_MAX); };
  const bool is_alone = is_task || CountThreadsAndZombie(process) == 1;

  int64_t fields[53] = {};
  fields[4] = process.parent_id;
  fields[5] = process.group;
  fields[6] = process.session;
  fields[7] = job.terminal;
  fields[8] = job.foreground_group;
  fields[9] = job.flags;
  fields[14] = (is_task ? CpuTime(thread.task) : ProcessCpuTime()) / kTick;
  fields[16] = process.children_cpu_time / kTick;
  fields[18] = 20 + thread.niceness;
  fields[19] = thread.niceness;
  fields[20] = CountThreadsAndZombie(process);
  fields[22] = thread.started / kTick;
  fields[23] = static_cast<int64_t>(uint64_t{memory.mapped} * kPageSize);
  fields[24] = static_cast<int64_t>(memory.resident);
  fields[25] = static_cast<int64_t>(std::min<uint64_t>(SoftLimit(RLIMIT_RSS), UINT32_MAX));
  fields[28] = address(process.main_stack.low + process.main_stack.size, 0);
  fields[31] = signals(thread.signals.queue.pending());
  fields[32] = signals(thread.signals.mask);
  fields[33] = signals(IgnoredSignals());
  fields[34] = signals(Signals().handled);
  fields[35] = is_alone && StateName(thread)[0] != 'R';
  fields[38] = thread.id == process.id ? job.exit_signal : -1;
  fields[39] = ProcessorOf(thread);
  fields[41] = thread.policy;
  fields[48] = address(process.arguments_address, 0);
  fields[49] = fields[50] =
      address(process.arguments_address, process.arguments->environment_start);
  fields[51] = address(process.arguments_address, process.arguments->strings.size());
  fields[52] = job.exit_code;
  for (const int64_t field : std::span(fields).subspan(4)) {
    Append(text, field < 0 ? " -" : " ");
    AppendNumber(text, std::abs(field));
  }
}

void AppendThreadCounts(String& text) {
  int running = 0;
  int total = 0;
  for (Process* const process : Processes()) {
    total += CountThreadsAndZombie(*process);
    for (const Thread& thread : process->threads) running += thread.task.blocked ? 0 : 1;
  }
  AppendNumber(text, running);
  Append(text, "/");
  AppendNumber(text, total);
  Append(text, " ");
  AppendNumber(text, LastThreadId());
}

void AppendProcessorMask(String& text, uint64_t set) {
  const int digits = (host::ProcessorCount() + 3) / 4;
  if (digits > 8) {
    AppendNumber(text, set >> 32, 16, digits - 8);
    Append(text, ",");
  }
  AppendNumber(text, set & UINT32_MAX, 16, std::min(digits, 8));
}

// Such as "0-2,5".
void AppendProcessorList(String& text, uint64_t set) {
  while (set != 0) {
    const int first = std::countr_zero(set);
    const int last = first + std::countr_one(set >> first) - 1;
    AppendNumber(text, first);
    if (last > first) {
      Append(text, "-");
      AppendNumber(text, last);
    }
    set &= ~uint64_t{1} << last;
    if (set != 0) Append(text, ",");
  }
}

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
    case 'x':
      return AppendProcessorMask(text, AffinityOf(thread));
    case 'X':
    case 'O':
      return AppendProcessorList(text, variable == 'X' ? AffinityOf(thread) : AllProcessors());
    case 'u':
      return AppendNumber(text, CreationMask(), 8, 4);
    case 'w':
      return AppendThreadCounts(text);
    case 'a':
      return AppendArgumentBlock(text);
    case 'e':
      return AppendEnvironmentBlock(text);
    case 'l':
      return AppendLimits(text);
    case 'm':
    case 'M':
      return AppendMappings(text, variable == 'M');
    case 'n':
      return Append(text, ThreadName(thread));
    case 'E':
      return AppendEscapedName(text, thread);
    case 's':
      return Append(text, StateName(thread).substr(0, 1));
    case 'S':
      return Append(text, StateName(thread));
    case 'z':
      return AppendStatNumbers(text, thread, subject.is_task);
    case 'h':
      return Append(text, Hostname());
    case 'D':
      for (const Ref<Entry>& disk : Disks()) {
        Append(text, "disk ");
        Append(text, disk->Path());
        Append(text, " backtab rw 0 0\n");
      }
      return;
    case 'd':
      for (uint64_t id = 1; const Ref<Entry>& disk : Disks()) {
        const uint64_t device = disk->inode().id().device;
        AppendNumber(text, id++);
        Append(text, " 1 ");
        AppendNumber(text, device >> 8);
        Append(text, ":");
        AppendNumber(text, device & 0xff);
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
      return AppendKilobytes(text, NumberOf(variable, thread));
    case 'U':
    case 'I':
    case 'L':
      return AppendHundredths(text, NumberOf(variable, thread));
    default:
      return AppendNumber(text, NumberOf(variable, thread));
  }
}

}  // namespace

[[gnu::noinline]] void Append(String& text, std::string_view more) {
  text.append(more.data(), more.size());
}

void AppendNumber(String& text, uint64_t number, unsigned base, int digits) {
  if (number >= base || digits > 1) AppendNumber(text, number / base, base, digits - 1);
  Append(text, {&"0123456789abcdef"[number % base], 1});
}

Nanoseconds BootTime() {
  // The clocks are read one after the other. Only a real step of the wall clock moves the result.
  constexpr Nanoseconds kJitter = 100 * kMillisecond;
  static constinit Nanoseconds known = 0;
  const Nanoseconds measured = host::WallClock() - host::Now();
  if (std::abs(measured - known) > kJitter) known = measured;
  return known;
}

void Expand(String& text, const char* pattern, Subject subject) {
  const Thread* const thread = subject.Find();
  if (thread == nullptr) return;
  const ActingAs owner(thread->process);
  const char* repeated = pattern;
  int processor = 0;
  for (bool drops = false; *pattern != '\0'; ++pattern) {
    if (drops) {
      drops = *pattern != '\n';
    } else if (*pattern != '$') {
      Append(text, {pattern, 1});
    } else if (*++pattern == '?') {
      drops = IsZombie(*thread);
    } else if (*pattern == '[') {
      repeated = pattern;
    } else if (*pattern == '#') {
      AppendNumber(text, processor);
    } else if (*pattern == ']') {
      if (++processor < host::ProcessorCount()) pattern = repeated;
    } else {
      AppendVariable(text, *pattern, *thread, subject);
    }
  }
}

}  // namespace kernel
