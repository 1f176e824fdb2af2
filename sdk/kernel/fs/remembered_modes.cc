#include "fs/remembered_modes.h"

#include "base/hash_index.h"

namespace kernel {
namespace {

struct Remembered : Allocated {
  FileId id;
  uint32_t mode = 0;
  HashLink link;
};

constinit HashIndex<Remembered> records;

Remembered* Find(FileId id) {
  for (Remembered& record : records.Find(id.key())) {
    if (record.id == id) return &record;
  }
  return nullptr;
}

}  // namespace

void RememberMode(FileId id, uint32_t mode) {
  Remembered* record = Find(id);
  if (record == nullptr) {
    if (mode == 0) return;
    record = new Remembered;
    record->id = id;
    records.Insert(*record, record->link, id.key());
  }
  record->mode = mode;
}

uint32_t RecallMode(FileId id) {
  const Remembered* const record = Find(id);
  return record != nullptr ? record->mode : 0;
}

bool RemembersModes() { return !records.empty(); }

}  // namespace kernel
