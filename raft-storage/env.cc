#include "raft-storage/env.h"

#include <algorithm>
#include <utility>

namespace raft {

Status ReadFile(Env* env, const std::string& path, std::string* content) {
  // Each read first fills a buffer of its size, and most files are small.
  constexpr size_t kLongestStep = 1 << 20;
  size_t step = 4096;
  std::unique_ptr<File> file;
  Status status = env->Open(path, OpenMode::kRead, &file);
  content->clear();
  std::string part;
  do {
    step = std::min(2 * step, kLongestStep);
    if (status.ok()) status = file->Read(content->size(), step, &part);
    if (!status.ok()) return status;
    content->append(part);
  } while (part.size() == step);
  return status;
}

Status PublishFile(Env* env, const std::string& directory, const std::string& name, File* file) {
  const std::string path = directory + "/" + name;
  Status status = file->Sync();
  if (status.ok()) status = env->Rename(path + std::string(kTemporarySuffix), path);
  if (status.ok()) status = env->SyncDirectory(directory);
  return status;
}

Status WriteFileAtomically(Env* env, const std::string& directory, const std::string& name,
                           std::string_view content, std::unique_ptr<File>* file) {
  const std::string temporary = directory + "/" + name + std::string(kTemporarySuffix);
  std::unique_ptr<File> created;
  Status status = env->Open(temporary, OpenMode::kCreate, &created);
  if (status.ok()) status = created->Write(0, content);
  if (status.ok()) status = PublishFile(env, directory, name, created.get());
  if (!status.ok()) {
    // Gives back the space. It has its name already if only the directory could not be synced.
    static_cast<void>(env->Remove(temporary));
    return status;
  }
  if (file != nullptr) *file = std::move(created);
  return status;
}

Status RemoveTemporaryFiles(Env* env, const std::string& directory) {
  std::vector<std::string> names;
  Status status = env->List(directory, &names);
  for (const std::string& name : names) {
    if (status.ok() && name.ends_with(kTemporarySuffix)) {
      status = env->Remove(directory + "/" + name);
    }
  }
  return status;
}

}  // namespace raft
