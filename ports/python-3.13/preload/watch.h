// Watches the imports, so that their only effect is on the memory. It notes what they read, holds
// their output back, and gives preloading up before any other effect.

#ifndef BACKTAB_PORTS_PYTHON_PRELOAD_WATCH_H_
#define BACKTAB_PORTS_PYTHON_PRELOAD_WATCH_H_

#include <string_view>

namespace preload {

// From now on, a variable of `start` enters the environment only when it is read. The others are
// thus in no checkpoint.
void BeginWatch();

// Notes a variable or all of them, and lets them into the environment.
void AdmitVariable(const char* name);
void AdmitEnvironment();

// The random key that multiprocessing has got, unless the imports have set another.
std::string_view ProcessKey();

// Gives preloading up if a file is still open.
void EndWatch();

// Writes the output of the imports, and completes the environment.
void CatchUp();

// As GiveUp, with the current statement and what it does as the reason.
[[noreturn]] void Refuse(std::string_view deed, std::string_view object = "");

// As StartNormally, also for the next starts.
[[noreturn]] void GiveUp(std::string_view reason);

// Prints the reason, and executes Python again without preloading. It needs no heap.
[[noreturn]] void StartNormally(std::string_view reason);

}  // namespace preload

#endif  // BACKTAB_PORTS_PYTHON_PRELOAD_WATCH_H_
