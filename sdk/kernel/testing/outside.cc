// The tests' host sends nothing from outside.

#include "host/outside.h"

namespace kernel::host {

void ClaimOutside(uint32_t, const OutsideListener&) {}

void TakeOutsideEvents() {}

void PollOutside() {}

}  // namespace kernel::host
