// The calling process's resource limits. The part of the kernel that owns a resource enforces its
// limit.

#ifndef BACKTAB_KERNEL_PROCESS_LIMITS_H_
#define BACKTAB_KERNEL_PROCESS_LIMITS_H_

#include <sys/resource.h>

#include <array>
#include <cstddef>
#include <cstdint>

namespace kernel {

inline constexpr uint64_t kUnlimited = UINT64_MAX;
inline constexpr int kResourceCount = 16;

// Linux's struct rlimit64.
struct Limit {
  uint64_t soft;
  uint64_t hard;
};

// 8,192 and the main thread. Hosts crash with some more.
inline constexpr int kMostThreads = 8192 + 1;

// The hard limit of RLIMIT_NOFILE.
inline constexpr int kMostDescriptors = 1 << 20;

inline constexpr Limit kNoLimit = {kUnlimited, kUnlimited};

// By Linux's numbers. Zeros for the stack stand for the size of the main thread's.
inline constexpr std::array<Limit, kResourceCount> kInitialLimits = {{
    kNoLimit,                      // CPU
    kNoLimit,                      // FSIZE
    kNoLimit,                      // DATA
    {0, 0},                        // STACK
    {0, kUnlimited},               // CORE
    kNoLimit,                      // RSS
    {kMostThreads, kMostThreads},  // NPROC
    {1024, kMostDescriptors},      // NOFILE
    {8 << 20, 8 << 20},            // MEMLOCK
    kNoLimit,                      // AS
    kNoLimit,                      // LOCKS
    {16384, 16384},                // SIGPENDING
    {819200, 819200},              // MSGQUEUE
    {0, 0},                        // NICE
    {0, 0},                        // RTPRIO
    kNoLimit,                      // RTTIME
}};

// `resource` is RLIMIT_FSIZE, RLIMIT_AS or another valid one.
Limit GetLimit(int resource);
inline uint64_t SoftLimit(int resource) { return GetLimit(resource).soft; }

// ARG_MAX: the bytes that exec takes for the path, the arguments, the environment and their
// pointers.
size_t ArgumentSpace();

// Checks nothing.
void SetLimit(int resource, Limit limit);

}  // namespace kernel

#endif  // BACKTAB_KERNEL_PROCESS_LIMITS_H_
