// Runs a statement of SQL on a PostgreSQL server and prints the rows, with tabs between the
// columns.
//
// Usage: query CONNECTION STATEMENT, with libpq's form of a connection: "host=db.example user=me"
#include <libpq-fe.h>

#include <cstdio>
#include <memory>

int main(int argc, char** argv) {
  if (argc != 3) {
    std::fprintf(stderr, "usage: query CONNECTION STATEMENT\n");
    return 2;
  }
  const std::unique_ptr<PGconn, decltype(&PQfinish)> server(PQconnectdb(argv[1]), PQfinish);
  if (PQstatus(server.get()) != CONNECTION_OK) {
    std::fputs(PQerrorMessage(server.get()), stderr);
    return 1;
  }
  const std::unique_ptr<PGresult, decltype(&PQclear)> result(PQexec(server.get(), argv[2]),
                                                             PQclear);
  const ExecStatusType status = PQresultStatus(result.get());
  if (status != PGRES_TUPLES_OK && status != PGRES_COMMAND_OK) {
    std::fputs(PQresultErrorMessage(result.get()), stderr);
    return 1;
  }
  for (int row = 0; row < PQntuples(result.get()); row++) {
    for (int column = 0; column < PQnfields(result.get()); column++) {
      std::printf("%s%s", column == 0 ? "" : "\t", PQgetvalue(result.get(), row, column));
    }
    std::printf("\n");
  }
}
