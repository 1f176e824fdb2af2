// The idea board's HTTP API, on port 8080. It uses the PostgreSQL that PGHOST and the like name.
#include <libpq-fe.h>
#include <netinet/in.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <optional>
#include <string>

namespace {

constexpr uint16_t kPort = 8080;
constexpr size_t kMaxBody = 1024;
constexpr int kConnectAttempts = 300;

struct Request {
  std::string line;
  std::string body;
};

struct Response {
  const char* status;
  std::string body;  // JSON, or the text of an error
};

std::optional<Request> Receive(FILE* client) {
  char line[8192];
  if (std::fgets(line, sizeof line, client) == nullptr) return std::nullopt;
  Request request = {line, ""};
  size_t size = 0;
  do {
    if (std::fgets(line, sizeof line, client) == nullptr) return std::nullopt;
    if (strncasecmp(line, "content-length:", 15) == 0) size = std::strtoul(line + 15, nullptr, 10);
  } while (line[0] != '\r');
  if (size > kMaxBody) return std::nullopt;
  request.body.resize(size);
  if (std::fread(request.body.data(), 1, size, client) != size) return std::nullopt;
  return request;
}

// The database may have restarted. This check precedes a statement, so that none is sent twice.
void Reconnect(PGconn* db) {
  PQclear(PQexec(db, ""));
  for (int i = 0; i < kConnectAttempts && PQstatus(db) != CONNECTION_OK; i++) {
    usleep(100'000);
    PQreset(db);
  }
}

// Runs a statement that returns one JSON value.
Response Query(PGconn* db, const char* sql, const char* parameter = nullptr) {
  Reconnect(db);
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(
      PQexecParams(db, sql, parameter != nullptr ? 1 : 0, nullptr, &parameter, nullptr, nullptr, 0),
      PQclear);
  if (PQstatus(db) != CONNECTION_OK) return {"503 Service Unavailable", PQerrorMessage(db)};
  if (PQresultStatus(result.get()) != PGRES_TUPLES_OK)
    return {"400 Bad Request", PQerrorMessage(db)};
  if (PQntuples(result.get()) == 0) return {"404 Not Found", "There is no such idea."};
  return {"200 OK", PQgetvalue(result.get(), 0, 0)};
}

Response Route(PGconn* db, const Request& request) {
  if (request.line.starts_with("GET /ideas ")) {
    return Query(db, "SELECT coalesce(json_agg(ideas ORDER BY votes DESC, id), '[]') FROM ideas");
  }
  if (request.line.starts_with("POST /ideas ")) {
    return Query(
        db,
        "INSERT INTO ideas (title, votes) VALUES (trim($1), 1) "
        "ON CONFLICT (title) DO UPDATE SET votes = ideas.votes + 1 RETURNING to_json(ideas)",
        request.body.c_str());
  }
  if (request.line.starts_with("POST /votes ")) {
    return Query(db, "UPDATE ideas SET votes = votes + 1 WHERE id = $1 RETURNING to_json(ideas)",
                 request.body.c_str());
  }
  return {"404 Not Found", "There is no such route."};
}

}  // namespace

int main() {
  std::signal(SIGPIPE, SIG_IGN);
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = {};
  address.sin_family = AF_INET;
  address.sin_port = htons(kPort);
  if (listener < 0 || bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      listen(listener, SOMAXCONN) != 0) {
    std::perror("api: cannot listen");
    return 1;
  }
  PGconn* db = PQconnectdb("");
  for (;;) {
    const int socket = accept(listener, nullptr, nullptr);
    if (socket < 0) continue;
    // A client that stalls must not block all others.
    const timeval timeout = {5, 0};
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    FILE* client = fdopen(socket, "r");
    if (client == nullptr) return 1;
    if (const std::optional<Request> request = Receive(client)) {
      const auto [status, body] = Route(db, *request);
      dprintf(socket, "HTTP/1.1 %s\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s", status,
              body.size(), body.c_str());
    }
    std::fclose(client);
  }
}
