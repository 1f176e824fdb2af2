// Stack traces from the call chain (sdk/rewrite/call_chain.h), and their source lines from the host
// (shim/src/abi/backtraces.ts). A program counter is an offset in the module.

#include "platform.h"
#include "sanitizer_common/sanitizer_flags.h"
#include "sanitizer_common/sanitizer_stacktrace.h"
#include "sanitizer_common/sanitizer_symbolizer_internal.h"

namespace __sanitizer {
namespace {

struct Call {
  u32 site;
  u32 depth;
};

// sdk/rewrite/call_chain.cc has this number, too.
constexpr u32 kRingSize = 1 << 15;

// The thread's last call of GetCurrentPc.
constinit thread_local Call last_current = {};

}  // namespace

extern "C" {

Call __sanitizer_calls[kRingSize];
[[gnu::used]] Call* __sanitizer_call_ring() { return __sanitizer_calls; }

// The rewriter replaces each call by the depth of the caller. Being weak keeps it from inlining.
[[gnu::weak]] u32 __sanitizer_call_depth() { return 0; }

}  // extern "C"

namespace {

// Returns 0 beyond the outermost call, and for one that the ring has lost.
[[gnu::always_inline]] inline uptr SiteAt(u32 depth) {
  const Call& call = __sanitizer_calls[depth % kRingSize];
  return call.depth == depth ? call.site : 0;
}

// The host replaces this in the function table.
uptr NoSymbols(uptr /*site*/, char* /*text*/, uptr /*capacity*/) { return 0; }
uptr (*volatile const symbolize)(uptr, char*, uptr) = NoSymbols;

const char* TakeField(const char*& text) {
  const char* const field = text;
  text += internal_strlen(text) + 1;
  return field;
}

char* CopyUnlessEmpty(const char* text) { return *text != '\0' ? internal_strdup(text) : nullptr; }

class HostSymbolizer final : public SymbolizerTool {
 public:
  // Each frame has four strings. Inlined functions come first.
  bool SymbolizePC(uptr site, SymbolizedStack* frame) override {
    // The frame of a stack variable has no site, but a function pointer plus 16.
    constexpr uptr kEmptyFrameSize = 4;
    if (symbolize(site, nullptr, 0) == kEmptyFrameSize) site = -(site - 16);
    InternalMmapVector<char> text(symbolize(site, nullptr, 0));
    symbolize(site, text.data(), text.size());
    for (const char* rest = text.begin(); rest != text.end();) {
      if (rest != text.begin()) {
        const AddressInfo& inner = frame->info;
        frame = frame->next = SymbolizedStack::New(site);
        frame->info.FillModuleInfo(inner.module, inner.module_offset, inner.module_arch);
      }
      const char* const name = TakeField(rest);
      // LLVM renames a main without parameters.
      const bool is_main = internal_strcmp(name, "__original_main") == 0;
      frame->info.function = CopyUnlessEmpty(is_main ? "main" : name);
      frame->info.file = CopyUnlessEmpty(TakeField(rest));
      frame->info.line = static_cast<int>(internal_atoll(TakeField(rest)));
      frame->info.column = static_cast<int>(internal_atoll(TakeField(rest)));
    }
    return !text.empty();
  }

  bool SymbolizeData(uptr /*address*/, DataInfo* /*info*/) override { return false; }
};

}  // namespace

extern "C" [[clang::export_name("backtab:symbolize")]] uptr backtab_symbolize_slot() {
  return reinterpret_cast<uptr>(NoSymbols);
}

extern "C" void* __sanitizer_return_address() {
  return reinterpret_cast<void*>(SiteAt(__sanitizer_call_depth() - 2));
}

bool StackTrace::snapshot_stack = true;

uptr StackTrace::GetCurrentPc() {
  last_current = __sanitizer_calls[(__sanitizer_call_depth() - 1) % kRingSize];
  return last_current.site;
}

// `pc` is the site of a call in progress, or the result of GetCurrentPc in a function that has gone
// on to a later call.
void BufferedStackTrace::UnwindFast(uptr pc, uptr /*bp*/, uptr /*top*/, uptr /*bottom*/, u32 most) {
  constexpr u32 kMostOwnFrames = 12;
  const u32 innermost = __sanitizer_call_depth() - 1;
  u32 depth = innermost;
  if (pc == last_current.site) {
    depth = last_current.depth;
  } else {
    while (SiteAt(depth) != pc && innermost - depth < kMostOwnFrames) --depth;
    if (SiteAt(depth) != pc) most = 1;
  }
  trace_buffer[0] = pc;
  u32 count = 1;
  for (; count < most && SiteAt(depth - count) != 0; ++count)
    trace_buffer[count] = SiteAt(depth - count);
  size = count;
}

void ListOfModules::init() {
  clearOrInit();
  LoadedModule program;
  program.set(GetProcessName(), 0);
  program.addAddressRange(0, ~uptr{0}, /*executable=*/true, /*writable=*/false);
  modules_.push_back(program);
}

void ListOfModules::fallbackInit() { clear(); }

Symbolizer* Symbolizer::PlatformInit() {
  IntrusiveList<SymbolizerTool> tools;
  tools.clear();
  if (common_flags()->symbolize) tools.push_back(new (symbolizer_allocator_) HostSymbolizer());
  return new (symbolizer_allocator_) Symbolizer(tools);
}

const char* Symbolizer::PlatformDemangle(const char* name) { return name; }
void Symbolizer::LateInitialize() {}

}  // namespace __sanitizer
