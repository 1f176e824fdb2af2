// For PostgreSQL 15. In the data directories of earlier releases every locale sorts by bytes, and
// their indexes rely on that. They stay so, and refuse new databases and collations that would
// expect otherwise. initdb marks all other directories with a file.
#include <unistd.h>

#include "locales.h"

extern "C" {
#include "postgres.h"
// The server's other headers need that one first.
#include "catalog/pg_collation.h"
#include "commands/dbcommands.h"
#include "commands/defrem.h"
#include "miscadmin.h"
#include "storage/fd.h"

void __real_BootStrapXLOG();
decltype(createdb) __real_createdb;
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

// Returns null if the option is missing or DEFAULT.
const char* OptionOf(const CreatedbStmt* statement, const char* name) {
  for (int i = 0; i < list_length(statement->options); ++i) {
    auto* option = static_cast<DefElem*>(list_nth(statement->options, i));
    if (option->arg != nullptr && strcmp(option->defname, name) == 0) return defGetString(option);
  }
  return nullptr;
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

// A database that names no locale is a copy of its template, and sorts as that does.
Oid __wrap_createdb(ParseState* state, const CreatedbStmt* statement) {
  const char* provider = OptionOf(statement, "locale_provider");
  const char* locale = OptionOf(statement, "lc_collate");
  if (locale == nullptr) locale = OptionOf(statement, "locale");
  if (locale != nullptr && (provider == nullptr || pg_strcasecmp(provider, "icu") != 0)) {
    RefuseUnlessByteOrder(locale);
  }
  return __real_createdb(state, statement);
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
