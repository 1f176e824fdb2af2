#include "host/instances.h"

#include <algorithm>

#define HOST_IMPORT(name) \
  extern "C" __attribute__((import_module("backtab:process/host@1.0.0"), import_name(name)))

HOST_IMPORT("load-image") int32_t host_load_image(const uint8_t* address, size_t size);
HOST_IMPORT("first-file-size") size_t host_first_file_size();
HOST_IMPORT("read-first-file") void host_read_first_file(uint8_t* to, size_t size, size_t offset);
HOST_IMPORT("drop-image") void host_drop_image(int32_t image);
HOST_IMPORT("instantiate") int32_t host_instantiate(int32_t image);
HOST_IMPORT("drop-instance") void host_drop_instance(int32_t instance);
HOST_IMPORT("layout-address") uintptr_t host_layout_address(int32_t instance);
HOST_IMPORT("counters-address") uintptr_t host_counters_address(int32_t instance);
HOST_IMPORT("entry-index") uintptr_t host_entry_index(int32_t instance);
HOST_IMPORT("memory-units") size_t host_memory_units(int32_t instance);
HOST_IMPORT("grow-memory") uint32_t host_grow_memory(int32_t instance, size_t units);
HOST_IMPORT("copy") void host_copy(int32_t, uintptr_t, int32_t, uintptr_t, size_t size);
HOST_IMPORT("zero") void host_zero(int32_t, uintptr_t, size_t size);
HOST_IMPORT("catch-next-trap") void host_catch_next_trap();
HOST_IMPORT("signal-of-trap") int32_t host_signal_of_trap();
HOST_IMPORT("describe-trap")
size_t host_describe_trap(int32_t instance, char* address, size_t capacity);
HOST_IMPORT("keep-trap") void host_keep_trap(int32_t instance);
HOST_IMPORT("end-with-kept-trap") void host_end_with_kept_trap();

namespace kernel::host {

ImageId LoadImage(ConstBytes file) {
  const ImageId image = host_load_image(file.data(), file.size());
  return image == kFirstImage ? -1 : image;
}

size_t FirstFileSize() { return host_first_file_size(); }

size_t ReadFirstFile(Bytes to, size_t offset) {
  const size_t size = std::min(to.size(), FirstFileSize() - std::min(offset, FirstFileSize()));
  host_read_first_file(to.data(), size, offset);
  return size;
}

void DropImage(ImageId image) { host_drop_image(image); }
InstanceId Instantiate(ImageId image) { return host_instantiate(image); }
void DropInstance(InstanceId instance) { host_drop_instance(instance); }
uintptr_t LayoutAddress(InstanceId instance) { return host_layout_address(instance); }
uintptr_t CountersAddress(InstanceId instance) { return host_counters_address(instance); }
size_t InstanceUnits(InstanceId instance) { return host_memory_units(instance); }

bool GrowInstance(InstanceId instance, size_t units) {
  return host_grow_memory(instance, units) != 0;
}

void Copy(Location to, Location from, size_t size) {
  host_copy(to.instance, to.address, from.instance, from.address, size);
}

void Zero(Location to, size_t size) { host_zero(to.instance, to.address, size); }

// A frame of JavaScript in between would keep the thread from being suspended.
void Enter(InstanceId instance, uint32_t function, uint32_t argument, uint32_t stack_pointer,
           uint32_t thread_pointer) {
  using Entry = void (*)(uint32_t, uint32_t, uint32_t, uint32_t);
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto entry = reinterpret_cast<Entry>(host_entry_index(instance));
  entry(function, argument, stack_pointer, thread_pointer);
}

void CatchNextTrap() { host_catch_next_trap(); }
int SignalOfTrap() { return host_signal_of_trap(); }

String DescribeTrap(InstanceId instance) {
  constexpr size_t kLongestReport = 16384;
  String text(kLongestReport, '\0');
  text.resize(host_describe_trap(instance, text.data(), text.size()));
  return text;
}

void KeepTrap(InstanceId instance) { host_keep_trap(instance); }

void EndWithKeptTrap() {
  host_end_with_kept_trap();
  __builtin_trap();
}

}  // namespace kernel::host
