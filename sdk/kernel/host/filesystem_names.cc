// Listing directories, and changing the names in them.

#include "host/extensions.h"
#include "host/filesystem.h"
#include "host/filesystem_abi.h"

namespace kernel::host {

struct WasiDirectoryEntry {
  bool present;
  alignas(4) uint8_t type;
  WasiList<char> name;
};

FILESYSTEM_IMPORT("read-directory")
void wasi_read_directory(int32_t self, FileResult<int32_t>* result);
WASI_IMPORT("filesystem/types", "[method]directory-entry-stream.read-directory-entry")
void wasi_read_entry(int32_t self, FileResult<WasiDirectoryEntry>* result);
WASI_IMPORT("filesystem/types", "[resource-drop]directory-entry-stream")
void wasi_drop_entries(int32_t self);
FILESYSTEM_IMPORT("create-directory-at")
void wasi_create_directory_at(int32_t self, const char* path, size_t size, FileResult<>* result);
FILESYSTEM_IMPORT("remove-directory-at")
void wasi_remove_directory_at(int32_t self, const char* path, size_t size, FileResult<>* result);
FILESYSTEM_IMPORT("unlink-file-at")
void wasi_unlink_file_at(int32_t self, const char* path, size_t size, FileResult<>* result);
FILESYSTEM_IMPORT("rename-at")
void wasi_rename_at(int32_t self, const char* path, size_t size, int32_t to, const char* new_path,
                    size_t new_size, FileResult<>* result);
FILESYSTEM_IMPORT("link-at")
void wasi_link_at(int32_t self, int32_t path_flags, const char* path, size_t size, int32_t to,
                  const char* new_path, size_t new_size, FileResult<>* result);
FILESYSTEM_IMPORT("symlink-at")
void wasi_symlink_at(int32_t self, const char* target, size_t target_size, const char* path,
                     size_t size, FileResult<>* result);
FILESYSTEM_IMPORT("readlink-at")
void wasi_readlink_at(int32_t self, const char* path, size_t size,
                      FileResult<WasiList<char>>* result);

namespace {

String MarkAnyTarget(std::string_view name) {
  return Concatenate(HasFileExtensions() ? kAnyTargetPrefix : "", name);
}

}  // namespace

long OpenListing(FileHandle directory) {
  FileResult<int32_t> stream;
  wasi_read_directory(directory, &stream);
  return stream.failed ? stream.error() : stream.value;
}

long ReadListing(int32_t listing, String& name, uint32_t& type) {
  FileResult<WasiDirectoryEntry> entry;
  wasi_read_entry(listing, &entry);
  if (entry.failed || !entry.value.present) return entry.error();
  name.append(entry.value.name.items, entry.value.name.size);
  type = FromFileType(entry.value.type);
  FreeResult(entry.value.name.items);
  return 1;
}

void CloseListing(int32_t listing) { wasi_drop_entries(listing); }

long CreateDirectoryAt(FileHandle directory, std::string_view name) {
  FileResult<> result;
  wasi_create_directory_at(directory, name.data(), name.size(), &result);
  return result.error();
}

long RemoveAt(FileHandle directory, std::string_view name, bool is_directory) {
  FileResult<> result;
  if (is_directory) {
    wasi_remove_directory_at(directory, name.data(), name.size(), &result);
  } else {
    wasi_unlink_file_at(directory, name.data(), name.size(), &result);
  }
  return result.error();
}

long RenameAt(FileHandle directory, std::string_view name, FileHandle to, std::string_view new_name,
              bool exchange) {
  String marked;
  if (exchange) {
    marked = Concatenate(kExchangePrefix, new_name);
    new_name = marked;
  }
  FileResult<> result;
  wasi_rename_at(directory, name.data(), name.size(), to, new_name.data(), new_name.size(),
                 &result);
  return result.error();
}

long LinkAt(FileHandle file, std::string_view name, FileHandle to, std::string_view new_name) {
  if (name.empty()) name = kOwnFilePath;
  FileResult<> result;
  wasi_link_at(file, 0, name.data(), name.size(), to, new_name.data(), new_name.size(), &result);
  return result.error();
}

long SymlinkAt(FileHandle directory, std::string_view name, std::string_view target) {
  const String path = MarkAnyTarget(name);
  FileResult<> result;
  wasi_symlink_at(directory, target.data(), target.size(), path.data(), path.size(), &result);
  return result.error();
}

long ReadLinkAt(FileHandle directory, std::string_view name, String& target) {
  const String path = MarkAnyTarget(name);
  FileResult<WasiList<char>> result;
  wasi_readlink_at(directory, path.data(), path.size(), &result);
  if (result.failed) return result.error();
  target.append(result.value.items, result.value.size);
  FreeResult(result.value.items);
  return 0;
}

}  // namespace kernel::host
