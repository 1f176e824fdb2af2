// Recognizes the commands by which a build asks whether the compiler has an option. Those must get
// a true answer. An option that the build passes to all its checks is not being asked about.

#ifndef BACKTAB_SDK_DRIVER_OPTION_PROBES_H_
#define BACKTAB_SDK_DRIVER_OPTION_PROBES_H_

#include <cstddef>
#include <string>
#include <vector>

namespace backtab {

enum class Probing { kNo, kPerhaps, kYes };

// Whether the command asks about the option at `index`. It may read the build's files.
Probing ProbesOption(const std::vector<std::string>& arguments, std::size_t index);

// Whether it may ask about any option for warnings or code generation.
bool ProbesAnyOption(const std::vector<std::string>& arguments);

}  // namespace backtab

#endif  // BACKTAB_SDK_DRIVER_OPTION_PROBES_H_
