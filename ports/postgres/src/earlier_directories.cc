// For PostgreSQL 15. In the data directories of earlier releases every locale sorts by bytes, and
// their indexes rely on that. They stay so, and refuse new databases and collations that would
// expect otherwise. initdb marks all other directories with a file.
#include <locale.h>
#include <unistd.h>

#include "locales.h"

extern "C" {
#include "postgres.h"
// The server's other headers need that one first.
#include "catalog/pg_collation.h"
#include "miscadmin.h"
#include "storage/fd.h"

void __real_BootStrapXLOG();
bool __real_check_locale(int category, const char* locale, char** canonical);
decltype(CollationCreate) __real_CollationCreate;
}

namespace {

constexpr char kMarker[] = "backtab_locales";

void RefuseUnlessByteOrder(const char* locale) {
  if (!HasOnlyByteOrder() || IsByteOrderLocale(locale)) return;
  ereport(ERROR, errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
          errmsg("locale \"%s\" would sort by bytes in this data directory", locale),
          errdetail("The directory was made by a release of backtab that had no locales."),
          errhint("Use the provider icu, or dump the data and restore it on a new disk."));
}

}  // namespace

bool HasOnlyByteOrder() {
  static bool is_marked = false;
  // The clients have no data directory.
  if (is_marked || DataDir == nullptr) return false;
  char path[MAXPGPATH];
  join_path_components(path, DataDir, kMarker);
  is_marked = access(path, F_OK) == 0;
  if (!is_marked && errno != ENOENT) elog(FATAL, "could not access file \"%s\": %m", path);
  return !is_marked;
}

extern "C" {

void __wrap_BootStrapXLOG() {
  FILE* marker = AllocateFile(kMarker, "w");
  if (marker == nullptr || FreeFile(marker) != 0) {
    elog(FATAL, "could not create file \"%s\": %m", kMarker);
  }
  __real_BootStrapXLOG();
}

// CREATE DATABASE calls this.
bool __wrap_check_locale(int category, const char* locale, char** canonical) {
  if (!__real_check_locale(category, locale, canonical)) return false;
  if (category == LC_COLLATE && canonical != nullptr) RefuseUnlessByteOrder(*canonical);
  return true;
}

Oid __wrap_CollationCreate(const char* name, Oid schema, Oid owner, char provider,
                           bool is_deterministic, int32 encoding, const char* collate,
                           const char* ctype, const char* icu_locale, const char* version,
                           bool if_not_exists, bool is_quiet) {
  if (provider == COLLPROVIDER_LIBC) RefuseUnlessByteOrder(collate);
  return __real_CollationCreate(name, schema, owner, provider, is_deterministic, encoding, collate,
                                ctype, icu_locale, version, if_not_exists, is_quiet);
}

}  // extern "C"
