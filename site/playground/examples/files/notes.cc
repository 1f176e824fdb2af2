// Keeps notes in a file. Type a line into the terminal, then press Kill and
// Start. What fsync has confirmed is still there, even if you close this tab.

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <iostream>
#include <string>

int main() {
  std::ifstream saved("/notes.txt");
  int count = 0;
  for (std::string line; std::getline(saved, line);) {
    std::cout << ++count << ". " << line << '\n';
  }
  std::cout << "The disk has " << count << " notes. Type another one.\n";

  const int file = open("/notes.txt", O_WRONLY | O_CREAT | O_APPEND, 0644);
  for (std::string line; std::getline(std::cin, line);) {
    if (dprintf(file, "%s\n", line.c_str()) < 0 || fsync(file) != 0) {
      std::perror("cannot save the note");
      return 1;
    }
    std::cout << "Saved note " << ++count << ".\n";
  }
}
