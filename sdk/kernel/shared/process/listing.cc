#include "shared/process/listing.h"

#include <algorithm>

#include "process/placement.h"
#include "process/process.h"
#include "procfs/text.h"

namespace kernel {
namespace {

constexpr size_t kLongestCommand = 4096;

char StateLetter(Process& process) {
  if (const char letter = StateOf(process); letter != 0) return letter;
  for (const Thread& thread : process.threads) {
    if (!thread.task.blocked) return 'R';
  }
  return 'S';
}

// As it is now in the process's memory, where servers write their title.
String CommandLine(const Process& process) {
  String command;
  if (process.thread_count > 0) AppendArgumentBlock(command);
  command.resize(std::min(command.size(), kLongestCommand));
  std::replace(command.begin(), command.end(), '\0', ' ');
  command.resize(command.find_last_not_of(' ') + 1);
  if (!command.empty()) return command;
  const ZombieThread* const zombie = process.zombie_thread.get();
  command.append("[");
  command.append(zombie != nullptr ? ThreadName(zombie->thread) : ProgramName(*process.arguments));
  return command.append("]");
}

}  // namespace

Vector<uint8_t> ListProcesses() {
  String text;
  for (Process* const process : Processes()) {
    const ActingAs subject(*process);
    AppendNumber(text, process->id);
    text += ' ';
    AppendNumber(text, process->parent_id);
    text.append({' ', StateLetter(*process), ' '});
    AppendNumber(text, ProcessCpuTime() / kMillisecond);
    text.append(" ").append(CommandLine(*process)).push_back('\0');
  }
  text += '\0';
  return {text.begin(), text.end()};
}

}  // namespace kernel
