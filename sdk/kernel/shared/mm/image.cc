#include "shared/mm/image.h"

#include <algorithm>

#include "gate/card_table.h"
#include "host/clock.h"
#include "mm/sparse.h"
#include "wait/timer.h"

namespace kernel {
namespace {

// Chromium allows 125 memories for all workers of a page together, and frees one only at a garbage
// collection.
constexpr size_t kMostInstances = 16;

// A memory never shrinks. One whose heap has used more than this is kept only for a program that
// forks again soon, for which faulting a new one in would take several times as long as the copy.
constexpr size_t kLargestIdleHeap = size_t{64} << 20;
constexpr Nanoseconds kLargeIdleTime = kSecond;

// A serial number for leftovers that are not a segment's own.
constexpr uint32_t kInitialData = UINT32_MAX;

// Those that have been idle longest come first.
constinit List<Instance> instances;

template <typename Predicate>
Instance* FindInstance(Predicate matches) {
  for (Instance& instance : instances) {
    if (matches(instance)) return &instance;
  }
  return nullptr;
}

size_t CountInstances() {
  size_t count = 0;
  for ([[maybe_unused]] const Instance& instance : instances) ++count;
  return count;
}

bool DropAnIdleInstance() {
  const Instance* const idle = FindInstance([](const Instance& each) { return each.spaces == 0; });
  delete idle;
  return idle != nullptr;
}

bool IsLarge(const Instance& instance) {
  const Range heap = {instance.image().layout().heap_begin, instance.size()};
  return instance.leftovers.CountUsed(heap) > kLargestIdleHeap;
}

void DropLargeIdleInstances(Timer& /*timer*/) {
  for (Instance& instance : instances) {
    if (instance.spaces == 0 && IsLarge(instance)) delete &instance;
  }
}

constinit Timer drop_timer(DropLargeIdleInstances);

void CopyToKernel(void* to, const Instance& instance, uintptr_t from, size_t size) {
  host::Copy(host::KernelLocation(to), {instance.id(), from}, size);
}

// Returns null for a program without write barriers.
const CardFormat* FindCardFormat(const Instance& instance, uintptr_t heap_begin) {
  for (const CardFormat* const format : {&kSmallCards, &kLargeCards}) {
    uint64_t signature = 0;
    if (heap_begin <= format->table_size()) continue;
    CopyToKernel(&signature, instance, heap_begin - sizeof signature, sizeof signature);
    if (signature == format->signature) return format;
  }
  return nullptr;
}

// Counters that belong to no process are never copied, swapped or reset. They add up what all
// processes of an instance have run, however those have ended.
void LeaveCountersToInstance(const Instance& instance, Segment& initial) {
  uint32_t ranges[2][2] = {};
  const uintptr_t address = host::CountersAddress(instance.id());
  if (address == 0 || address > instance.size() - sizeof ranges) return;
  CopyToKernel(ranges, instance, address, sizeof ranges);
  for (const auto& [begin, size] : ranges) {
    if (size > 0) initial.Discard({begin, begin + size});
  }
}

}  // namespace

Image::~Image() {
  for (Instance& instance : instances) {
    if (&instance.image() == this) delete &instance;
  }
  host::DropImage(id_);
}

size_t Image::CountBusyInstances() const {
  size_t count = 0;
  for (const Instance& each : instances) count += &each.image() == this && each.spaces > 0 ? 1 : 0;
  return count;
}

Instance* Image::IdleInstance() const {
  return FindInstance(
      [&](const Instance& each) { return &each.image() == this && each.spaces == 0; });
}

Instance* Image::LeastUsedInstance() const {
  Instance* best = nullptr;
  for (Instance& each : instances) {
    if (&each.image() == this && (best == nullptr || each.spaces <= best->spaces)) best = &each;
  }
  return best;
}

Instance* Image::NewInstance() {
  if (CountInstances() >= kMostInstances && !DropAnIdleInstance() &&
      LeastUsedInstance() != nullptr) {
    return nullptr;
  }
  host::InstanceId id = host::Instantiate(id_);
  while (id < 0 && DropAnIdleInstance()) id = host::Instantiate(id_);
  if (id < 0) return nullptr;
  Instance* const instance = Instance::Create(*this, id);
  if (instance == nullptr) return nullptr;
  if (!initial_ && !TakeSnapshot(*instance)) {
    delete instance;
    return nullptr;
  }
  instance->leftovers = initialized_;
  if (cards_ != nullptr) {
    instance->AddCardTable(card_table(), *cards_);
    instance->NoteWrite({layout_.constants_begin, layout_.constants_end});
    initialized_.ForEach({0, card_table()}, [&](RangeMap::Run run) {
      if (run.value != 0) instance->NoteWrite(run);
    });
  }
  instances.PushBack(*instance);
  return instance;
}

void Image::Retire(Instance& instance) {
  instances.PushBack(instance);
  if (IsLarge(instance) && drop_timer.deadline() == kNever) {
    drop_timer.Start(host::Now() + kLargeIdleTime);
  }
}

bool Image::TakeSnapshot(Instance& instance) {
  // The layout comes from a file that anyone may have written.
  const uintptr_t layout = host::LayoutAddress(instance.id());
  if (instance.size() < sizeof layout_ || layout > instance.size() - sizeof layout_) return false;
  CopyToKernel(&layout_, instance, layout, sizeof layout_);
  const Range stack = {layout_.stack_low, layout_.stack_pointer};
  const Range constants = {layout_.constants_begin, layout_.constants_end};
  if (layout_.heap_begin > instance.size() || stack.end > layout_.heap_begin) return false;

  const auto initial = MakeRef<Segment>();
  initial->Commit({0, WholePages(layout_.heap_begin)}, Contents::kZeros);
  initial->Discard(constants);
  initial->Discard(stack);
  LeaveCountersToInstance(instance, *initial);
  cards_ = FindCardFormat(instance, layout_.heap_begin);
  if (cards_ != nullptr) initial->Discard({card_table(), layout_.heap_begin});
  // Most of a large program's static data is zero, which needs no copy.
  constexpr size_t kStep = 16 * kPageSize;
  const Buffer buffer(kStep);
  if (!buffer) return false;
  for (Range part; part.end < layout_.heap_begin;) {
    part = {part.end, std::min<uintptr_t>(part.end + kStep, layout_.heap_begin)};
    if (initial->CountCommitted(part) == 0) continue;
    const Bytes bytes = buffer.bytes().first(part.size());
    CopyToKernel(bytes.data(), instance, part.begin, part.size());
    if (IsZero(bytes)) continue;
    initial->Write(part.begin, bytes);
    initialized_.Assign(part, kInitialData);
  }
  initial->AddDead(stack);
  if (!initial->lost()) initial_ = initial;
  return !initial->lost();
}

}  // namespace kernel
