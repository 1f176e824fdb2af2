// Reads the tables of the CJK codecs and of unicodedata when their modules are imported. They would
// be an eighth of the program's download, so move_tables.py moves them to the image of /usr.
#include <Python.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>

// A module's tables. Their file begins with the first two members, and the bytes follow.
struct Tables {
  char* address;
  size_t size;
  char* copy;
  struct Tables* next;
};

// move_tables.py writes the path of their directory over this. Until then, the program has them.
static volatile char directory[64] = "?tables are in the program";
static struct Tables* loaded;

// fork does not copy constants. A child in another instance has the program's zeros there.
static void RestoreInChild(void) {
  for (const struct Tables* each = loaded; each != NULL; each = each->next) {
    memcpy(each->address, each->copy, each->size);
  }
}

static int Load(const char* module, struct Tables* tables) {
  if (directory[0] == '?' || tables->copy != NULL) return 0;
  char path[128];
  snprintf(path, sizeof path, "%s/%s", (const char*)directory, module);
  FILE* file = fopen(path, "rbe");
  char* copy = NULL;
  const int is_read = file != NULL && fread(tables, offsetof(struct Tables, copy), 1, file) == 1 &&
                      (copy = malloc(tables->size)) != NULL &&
                      fread(copy, tables->size, 1, file) == 1 &&
                      (loaded != NULL || pthread_atfork(NULL, NULL, RestoreInChild) == 0);
  if (file != NULL) fclose(file);
  if (!is_read) {
    free(copy);
    PyErr_Format(PyExc_ImportError, "%s cannot be read; check this Python's usr.img", path);
    return -1;
  }
  memcpy(tables->address, copy, tables->size);
  tables->copy = copy;
  tables->next = loaded;
  loaded = tables;
  return 0;
}

// Interpreters that have locks of their own may import a module concurrently.
static int LoadOnce(const char* module, struct Tables* tables) {
  static PyMutex mutex;
  PyMutex_Lock(&mutex);
  const int result = Load(module, tables);
  PyMutex_Unlock(&mutex);
  return result;
}

#define WITH_TABLES(module)                                                   \
  PyObject* __real_PyInit_##module(void);                                     \
  PyObject* __wrap_PyInit_##module(void) {                                    \
    static struct Tables tables;                                              \
    return LoadOnce(#module, &tables) == 0 ? __real_PyInit_##module() : NULL; \
  }

WITH_TABLES(_codecs_cn)
WITH_TABLES(_codecs_hk)
WITH_TABLES(_codecs_jp)
WITH_TABLES(_codecs_kr)
WITH_TABLES(_codecs_tw)
WITH_TABLES(unicodedata)
