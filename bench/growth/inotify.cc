// How the cost of inotify grows with the watches, instances and queued events. See works.h.

#include <sys/inotify.h>

#include "members.h"

namespace bench {
namespace {

int Watch(int instance, const std::string& name, uint32_t events = IN_MODIFY) {
  const int watch = inotify_add_watch(instance, name.c_str(), events);
  MUST(watch >= 0);
  return watch;
}

int WatchFiles(int count) {
  CreateFiles(count);
  const int instance = inotify_init();
  for (int i = 0; i < count; i++) Watch(instance, NameOf(i));
  return instance;
}

void ReadEvent(int instance) {
  inotify_event event;
  MUST(read(instance, &event, sizeof event) == sizeof event);
}

void Change(int file) { MUST(pwrite(file, "x", 1, 0) == 1); }

void AddAmongWatches(int size) {
  const Scratch scratch;
  const int instance = WatchFiles(size);
  OpenFile("own");
  Report([&](uint64_t) {
    MUST(inotify_rm_watch(instance, Watch(instance, "own")) == 0);
    ReadEvent(instance);
  });
}

void EventAmongWatches(int size) {
  const Scratch scratch;
  const int instance = WatchFiles(size);
  const int file = OpenFile(NameOf(size / 2));
  Report([&](uint64_t) {
    Change(file);
    ReadEvent(instance);
  });
}

void WriteBesideInstances(int size) {
  const Scratch scratch;
  CreateFiles(50);
  for (int i = 0; i < size; i++) {
    const int instance = inotify_init();
    for (int j = 0; j < 50; j++) Watch(instance, NameOf(j));
  }
  const int file = OpenFile("own");
  Report([&](uint64_t) { Change(file); });
}

void CloseBesideWatches(int size) {
  const Scratch scratch;
  WatchFiles(size);
  Report([](uint64_t) { MUST(close(inotify_init()) == 0); });
}

void EventAmongEvents(int size) {
  const Scratch scratch;
  const int instance = WatchFiles(2);
  // Equal events in a row would be merged.
  const int files[] = {OpenFile(NameOf(0)), OpenFile(NameOf(1))};
  int turn = 0;
  for (int i = 0; i < size; i++) Change(files[turn ^= 1]);
  Report([&](uint64_t) {
    Change(files[turn ^= 1]);
    ReadEvent(instance);
  });
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
  using namespace bench;
  return Main(argc, argv,
              {{"inotify-add", 500, "Add and remove a watch, among watches", AddAmongWatches},
               {"inotify-event", 500, "An inotify event, among watches", EventAmongWatches},
               {"inotify-instances", 10, "An unwatched write, beside inotify instances",
                WriteBesideInstances},
               {"inotify-close", 500, "Create and close an inotify instance, beside watches",
                CloseBesideWatches},
               {"inotify-queue", 1000, "An inotify event, among queued events", EventAmongEvents}});
}
