// The host's instances of programs, in which the processes of a shared kernel run
// (docs/internals/processes.md). shim/src/wasi/processes is the other end.
//
// Only LoadImage, Enter and DescribeTrap let another thread run.

#ifndef BACKTAB_KERNEL_HOST_INSTANCES_H_
#define BACKTAB_KERNEL_HOST_INSTANCES_H_

#include <cstddef>
#include <cstdint>

#include "base/containers.h"

namespace kernel::host {

// A compiled program.
using ImageId = int;
// An instance of an image, with a linear memory of its own.
using InstanceId = int;

// The program that the node was started with.
inline constexpr ImageId kFirstImage = 0;
// Stands for the kernel's own memory in a Location.
inline constexpr InstanceId kKernelInstance = 0;

struct Location {
  InstanceId instance;
  uintptr_t address;
};

inline Location KernelLocation(const void* bytes) {
  return {kKernelInstance, reinterpret_cast<uintptr_t>(bytes)};
}

// Compiles the contents of a file. Returns -1 if it is not a program that can run as a process.
ImageId LoadImage(ConstBytes file);
// The file that the node was started with. Reading stops at its end, and returns the count.
size_t FirstFileSize();
size_t ReadFirstFile(Bytes to, size_t offset);

// For an image that has no instances.
void DropImage(ImageId image);

// Returns -1 if the engine has no memory left. The new memory has the image's initial contents.
InstanceId Instantiate(ImageId image);
// For an instance in which no thread runs. Its memory is freed at some later garbage collection.
void DropInstance(InstanceId instance);

// Where the instance's memory has its ImageLayout (gate/interface.h).
uintptr_t LayoutAddress(InstanceId instance);

// Where it has the addresses and sizes of two ranges of coverage counters, or 0 unless the
// simulator collects them.
uintptr_t CountersAddress(InstanceId instance);

// The size of the instance's memory in units of kMemoryUnit, which only grows. The program may also
// grow it by itself.
size_t InstanceUnits(InstanceId instance);
bool GrowInstance(InstanceId instance, size_t units);

// The ranges must exist, and may overlap.
void Copy(Location to, Location from, size_t size);
void Zero(Location to, size_t size);

// Calls a function of the instance, with these values of its stack pointer and thread pointer.
void Enter(InstanceId instance, uint32_t function, uint32_t argument, uint32_t stack_pointer,
           uint32_t thread_pointer);

// Makes the calling thread's next trap start the thread again instead of ending the node.
void CatchNextTrap();

// These are about the trap that has started the calling thread again. The first returns the signal
// that the same fault has on Linux, the second the cause and the stack.
int SignalOfTrap();
String DescribeTrap(InstanceId instance);

// Remembers the calling thread's trap, and ends the node with it.
void KeepTrap(InstanceId instance);
[[noreturn]] void EndWithKeptTrap();

}  // namespace kernel::host

#endif  // BACKTAB_KERNEL_HOST_INSTANCES_H_
