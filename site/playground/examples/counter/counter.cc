// A replicated counter (a grow-only CRDT). Press Enter in a terminal to add 1.
//
// Each node counts its own increments, and gossips all counts that it knows
// over UDP. Merging takes the maximum, so lost and repeated datagrams do no
// harm. Cut links under Faults, count on both sides, and heal the links: the
// nodes agree again.

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <fstream>
#include <iostream>
#include <map>
#include <sstream>
#include <string>

// The increments of each node, by its name.
using Counts = std::map<std::string, long>;

std::string Encode(const Counts& counts) {
  std::string text;
  for (const auto& [node, count] : counts) {
    text += node + " " + std::to_string(count) + " ";
  }
  return text;
}

void Merge(const std::string& text, Counts& counts) {
  std::istringstream words(text);
  std::string node;
  for (long count = 0; words >> node >> count;) {
    counts[node] = std::max(counts[node], count);
  }
}

// After a crash, the file has either the old counts or the new ones.
bool Save(const Counts& counts) {
  const int file = open("/counts.new", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  const int directory = open("/", O_RDONLY);
  const bool saved =
      dprintf(file, "%s", Encode(counts).c_str()) >= 0 && fsync(file) == 0 &&
      std::rename("/counts.new", "/counts") == 0 && fsync(directory) == 0;
  close(file);
  close(directory);
  return saved;
}

void Send(int udp, const char* peer, const std::string& text) {
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  addrinfo* found = nullptr;
  // This fails while the peer is down.
  if (getaddrinfo(peer, "7000", &wanted, &found) != 0) return;
  sendto(udp, text.data(), text.size(), 0, found->ai_addr, found->ai_addrlen);
  freeaddrinfo(found);
}

// The arguments are the names of the other nodes.
int main(int argc, char** argv) {
  char name[64] = "";
  gethostname(name, sizeof name);
  const int udp = socket(AF_INET, SOCK_DGRAM, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(7000);
  if (udp < 0 ||
      bind(udp, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0) {
    std::perror("cannot bind");
    return 1;
  }

  Counts counts = {{name, 0}};
  std::string saved;
  std::getline(std::ifstream("/counts"), saved);
  Merge(saved, counts);
  long shown = -1;
  for (auto next_gossip = std::chrono::steady_clock::now();;) {
    long total = 0;
    for (const auto& [node, count] : counts) total += count;
    const bool changed = total != shown;
    if (changed && !Save(counts)) {
      std::perror("cannot save the counts");
      return 1;
    }
    if (changed) {
      std::cout << "The counter is " << total << ". Press Enter to add one.\n";
    }
    shown = total;
    if (const auto now = std::chrono::steady_clock::now();
        changed || now >= next_gossip) {
      for (int i = 1; i < argc; ++i) Send(udp, argv[i], Encode(counts));
      next_gossip = now + std::chrono::milliseconds(500);
    }

    pollfd inputs[] = {{STDIN_FILENO, POLLIN, 0}, {udp, POLLIN, 0}};
    poll(inputs, 2, 500);
    char data[1024];
    if (inputs[0].revents != 0) {
      const ssize_t typed = read(STDIN_FILENO, data, sizeof data);
      if (typed <= 0) return 0;
      counts[name] += std::count(data, data + typed, '\n');
    }
    const ssize_t size =
        inputs[1].revents != 0 ? recv(udp, data, sizeof data, 0) : 0;
    if (size > 0) Merge(std::string(data, size), counts);
  }
}
