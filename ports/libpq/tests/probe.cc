// Flags: -lpq
#include <libpq-fe.h>

#include <cstring>

int main() {
  PGconn* connection = PQconnectdb("host=127.0.0.1 port=1 user=probe");
  const bool refused = std::strstr(PQerrorMessage(connection), "refused") != nullptr;
  PQfinish(connection);
  return refused && PQsslAttribute(nullptr, "library") != nullptr ? 0 : 1;
}
