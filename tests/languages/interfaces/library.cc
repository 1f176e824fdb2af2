// Implements library.wit, with bindings in the form of wit-bindgen's. With -DWITH_MAIN it also
// serves the number of live journals on port 7000.
#include <fcntl.h>
#include <malloc.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <utility>

#define PAGE(name) \
  extern "C" __attribute__((import_module("test:mine/page@1.2.0"), import_name(name)))
#define OWN(name) \
  extern "C" __attribute__((import_module("[export]test:mine/api@1.2.0"), import_name(name)))
#define API(name) extern "C" __attribute__((export_name("test:mine/api@1.2.0#" name)))
#define AFTER(name) extern "C" __attribute__((export_name("cabi_post_test:mine/api@1.2.0#" name)))

struct Text {
  char* bytes;
  size_t size;
};

struct Answer {
  bool is_error;
  union {
    Text text;
    uint32_t number;
  };
};

struct Journal {
  int file;
  uint32_t entries = 0;
};

PAGE("[constructor]label") int NewLabel(const char* text, size_t size);
PAGE("[method]label.text") void TextOfLabel(int label, Text* result);
PAGE("[static]label.blank") int BlankLabel();
PAGE("[resource-drop]label") void DropLabel(int label);
PAGE("make-pollable") int MakePollable();
PAGE("[resource-drop]pollable") void DropPollable(int pollable);
PAGE("note") void Note(const char* text, size_t size);
PAGE("ask") void Ask(const char* text, size_t size, Answer* result);
OWN("[resource-new]journal") int NewJournal(Journal* journal);
OWN("[resource-drop]journal") void DropJournal(int journal);

// The generator defines this too.
extern "C" __attribute__((weak, export_name("cabi_realloc"))) void* cabi_realloc(void*, size_t,
                                                                                 size_t, size_t) {
  std::abort();
}

namespace {

const std::string greeting = std::getenv("GREETING") ? std::getenv("GREETING") : "";
uint32_t live_journals = 0;
Answer answer;

std::string Take(Text text) {
  std::string taken(text.bytes, text.size);
  if (text.size > 0) std::free(text.bytes);
  return taken;
}

Text* Give(const std::string& text) {
  static Text result;
  result = {strdup(text.c_str()), text.size()};
  return &result;
}

std::string Read(int label) {
  Text text;
  TextOfLabel(label, &text);
  DropLabel(label);
  return Take(text);
}

int Open(const std::string& path) {
  ++live_journals;
  return NewJournal(new Journal{open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600)});
}

}  // namespace

API("[constructor]journal") int Construct(char* path, size_t size) {
  return Open(Take({path, size}));
}

API("[static]journal.create") int Create() { return Open("/dev/null"); }

API("[method]journal.then") uint32_t Then(Journal* journal) { return journal->entries; }

API("[method]journal.append")
Answer* Append(Journal* journal, char* bytes, size_t size, bool sync) {
  const std::string text = Take({bytes, size});
  answer.is_error =
      write(journal->file, text.data(), size) < 0 || (sync && fsync(journal->file) < 0);
  if (answer.is_error) {
    answer.text = {std::strerror(errno), std::strlen(std::strerror(errno))};
  } else {
    answer.number = ++journal->entries;
  }
  return &answer;
}

API("[dtor]journal") void Destroy(Journal* journal) {
  close(journal->file);
  delete journal;
  --live_journals;
}

API("live-journals") uint32_t LiveJournals() { return live_journals; }

API("close") void Close(int first, Journal*) { DropJournal(first); }

API("relay") Text* Relay(char* bytes, size_t size) {
  const std::string question = greeting + Take({bytes, size});
  Answer got;
  Ask(question.data(), question.size(), &got);
  return Give(got.is_error ? std::to_string(got.number) : Take(got.text));
}
AFTER("relay") void AfterRelay(Text* result) { std::free(result->bytes); }

API("read-label") Text* ReadLabel(int label) { return Give(Read(label)); }
AFTER("read-label") void AfterReadLabel(Text* result) { std::free(result->bytes); }

API("keep-label") Answer* KeepLabel(int label) {
  static int kept = 0;
  answer.is_error = kept != 0;
  answer.number = std::exchange(kept, label);
  return &answer;
}

API("use-labels") Text* UseLabels() {
  DropPollable(MakePollable());
  const std::string first = Read(NewLabel("made", 4));
  return Give(first + Read(BlankLabel()));
}
AFTER("use-labels") void AfterUseLabels(Text* result) { std::free(result->bytes); }

API("start-thread") void StartThread() {
  const auto run = [](void*) -> void* {
    usleep(1000);
    Note("tick", 4);
    char line[64];
    const ssize_t size = read(STDIN_FILENO, line, sizeof line);
    if (size > 0) Note(line, size);
    return nullptr;
  };
  pthread_t thread;
  pthread_create(&thread, nullptr, run, nullptr);
  std::puts("started");
}

API("store") void Store(char* bytes, size_t size) {
  static void* const mapping = [&] {
    const int file = open("/mapped", O_RDWR | O_CREAT, 0600);
    if (ftruncate(file, static_cast<off_t>(size)) != 0) std::abort();
    return mmap(nullptr, size, PROT_WRITE, MAP_SHARED, file, 0);
  }();
  std::memcpy(mapping, Take({bytes, size}).data(), size);
}

API("catch-signal") void CatchSignal() {
  std::signal(SIGTERM, [](int) { _exit(5); });
}

API("print") void Print(int bytes) { std::printf("%*s", bytes, "\n"); }

API("heap-bytes") uint32_t HeapBytes() { return mallinfo2().uordblks; }

API("fail") void Fail(int how) {
  if (how == 0) __builtin_trap();
  if (how == 1) throw how;
  std::exit(how);
}

#ifdef WITH_MAIN
int main(int, char** argv) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(std::atoi(argv[1]));
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) || listen(listener, 8))
    return 1;
  for (int client; (client = accept(listener, nullptr, nullptr)) >= 0; close(client))
    dprintf(client, "%u", live_journals);
}
#endif
