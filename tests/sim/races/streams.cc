// Leaves an assertion in a buffer. The arguments are its condition, the number of true ones before
// it, and what else happens.
#include <fcntl.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <string>

static void Assert(std::ostream& stream, const char* condition) {
  stream << R"({"antithesis_assert":{"assert_type":"always","message":"m","condition":)"
         << condition << "}}\n";
}

int main(int, char** argv) {
  const std::string mode = argv[3];
#ifdef FORKS
  if (fork() == 0) pause();
  usleep(1000);
#endif
  if (mode == "first-life" && open("mark", O_CREAT | O_EXCL | O_WRONLY, 0644) < 0) pause();
  std::ofstream other("other.jsonl");
  Assert(other, "false");
  std::ofstream stream(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), std::ios::app);
  if (mode == "silent") pause();
  for (int i = std::stoi(argv[2]); i > 0; --i) Assert(stream, "true");
  if (std::stoi(argv[2]) == 1) stream.flush();
  Assert(stream, argv[1]);
  if (mode == "exit") exit(0);
  if (mode == "close") stream.close();
  pause();
}
