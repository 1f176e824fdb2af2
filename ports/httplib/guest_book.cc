// A guest book on cpp-httplib, which answers each connection in a thread of its own.
//
//   guest_book PORT FILE
//
// GET / shows what is in FILE, POST / with a form of `name` and `text` adds to it.

#include <httplib.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <mutex>
#include <string>

namespace {

std::string Escape(const std::string& text) {
  std::string escaped;
  for (const char c : text) {
    switch (c) {
      case '&':
        escaped += "&amp;";
        break;
      case '<':
        escaped += "&lt;";
        break;
      case '\n':
        escaped += "<br>";
        break;
      default:
        escaped += c;
    }
  }
  return escaped;
}

class GuestBook {
 public:
  explicit GuestBook(const char* path) : path_(path) {}

  bool Add(const std::string& name, const std::string& text) {
    const std::lock_guard lock(mutex_);
    std::ofstream file(path_, std::ios::app);
    file << "<dt>" << Escape(name) << "<dd>" << Escape(text) << '\n' << std::flush;
    return file.good();
  }

  std::string Page() const {
    const std::lock_guard lock(mutex_);
    std::ifstream file(path_);
    const std::string entries((std::istreambuf_iterator<char>(file)), {});
    return "<!doctype html><title>Guest book</title><h1>Guest book</h1><dl>\n" + entries +
           "</dl><form method=post><input name=name placeholder=Name required> "
           "<input name=text placeholder=Text required> <button>Write</button></form>\n";
  }

 private:
  const std::string path_;
  mutable std::mutex mutex_;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fprintf(stderr, "usage: guest_book PORT FILE\n");
    return 2;
  }
  GuestBook book(argv[2]);
  httplib::Server server;
  server.Get("/", [&](const httplib::Request&, httplib::Response& response) {
    response.set_content(book.Page(), "text/html; charset=utf-8");
  });
  server.Post("/", [&](const httplib::Request& request, httplib::Response& response) {
    if (!request.has_param("name") || !request.has_param("text")) {
      response.status = 400;
    } else if (!book.Add(request.get_param_value("name"), request.get_param_value("text"))) {
      response.status = 500;
    } else {
      response.set_redirect("./", 303);
    }
  });
  if (!server.bind_to_port("0.0.0.0", std::atoi(argv[1]))) {
    std::perror("guest_book: bind");
    return 1;
  }
  std::printf("listening on port %s\n", argv[1]);
  std::fflush(stdout);
  return server.listen_after_bind() ? 0 : 1;
}
