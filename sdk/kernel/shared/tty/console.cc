#include "shared/tty/console.h"

#include <algorithm>
#include <utility>

#include "host/streams.h"
#include "shared/tty/outside.h"
#include "shared/tty/terminal_inode.h"

namespace kernel {

using host::Stream;

Console::Console() {
  Retain();
  discipline_.ChangeSettings(InitialTermios(IUTF8));
  discipline_.output().set_bypassed(true);
  room_.Reset(host::Subscribe(Stream::kOutput));
}

void Console::TakeOver() {
  if (std::exchange(has_taken_over_, true)) return;
  RequestRawTerminal();
  discipline_.output().set_bypassed(false);
  keys_.Reset(host::Subscribe(Stream::kInput));
  keys_.Arm();
}

uint32_t Console::device() const { return DeviceNumber(5, 1); }

void Console::NoteInteraction() { TakeOver(); }

void Console::Serve() {
  if (has_taken_over_ && !keys_ended_ && waiting_keys_.empty()) {
    waiting_keys_.resize(LineDiscipline::kCapacity);
    const long size = host::ReadInput(waiting_keys_);
    waiting_keys_.resize(std::max(size, 0L));
    keys_ended_ = size < 0;
  }
  Update();
}

void Console::Changed() {
  if (!keys_ended_ && waiting_keys_.empty()) keys_.Arm();
  OutputQueue& output = discipline_.output();
  while (!output.available().empty()) {
    const long room = host::RoomIn(Stream::kOutput);
    if (room == 0) return room_.Arm();
    const size_t size =
        std::min(output.available().size(), room < 0 ? SIZE_MAX : static_cast<size_t>(room));
    if (room > 0) host::Write(Stream::kOutput, output.available().first(size));
    output.Drop(size);
  }
}

// Writers get no further than the host takes at once, so that the node's end loses no output.
long Console::OutputLimit() {
  const long room = host::RoomIn(Stream::kOutput);
  if (room < 0) return -EIO;
  if (static_cast<size_t>(room) <= discipline_.output().available().size()) room_.Arm();
  return std::min<long>(room, OutputQueue::kCapacity);
}

}  // namespace kernel
