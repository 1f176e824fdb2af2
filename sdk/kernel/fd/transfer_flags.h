// The RWF_ flags of preadv2, pwritev2 and io_submit.

#ifndef BACKTAB_KERNEL_FD_TRANSFER_FLAGS_H_
#define BACKTAB_KERNEL_FD_TRANSFER_FLAGS_H_

#include "fd/file.h"

namespace kernel {

class TransferFlags {
 public:
  explicit TransferFlags(unsigned long bits) : bits_(bits) {}

  // Returns 0 or -EOPNOTSUPP. RWF_NOWAIT is refused, because any access may wait for the store.
  long Check() const {
    return (bits_ & ~(kHighPriority | kDataSync | kSync | kAppend)) != 0 ? -EOPNOTSUPP : 0;
  }

  bool appends() const { return (bits_ & kAppend) != 0; }

  // Makes a successful write as durable as the flags say. Returns `written` or a negative errno.
  long FinishWrite(File& file, long written) const {
    if ((bits_ & (kDataSync | kSync)) == 0) return written;
    const long error = file.SyncLastWrite((bits_ & kSync) == 0);
    return error < 0 ? error : written;
  }

 private:
  static constexpr unsigned kHighPriority = 1;
  static constexpr unsigned kDataSync = 2;
  static constexpr unsigned kSync = 4;
  static constexpr unsigned kAppend = 16;

  unsigned bits_;
};

}  // namespace kernel

#endif  // BACKTAB_KERNEL_FD_TRANSFER_FLAGS_H_
