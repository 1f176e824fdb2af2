#include "raft-wasm/http/request.h"

#include <gtest/gtest.h>

#include <string>

namespace raftd {
namespace {

constexpr std::string_view kRequests =
    "GET /status?a=b HTTP/1.1\r\nHost: node\r\nOrigin: https://example.org\r\n\r\n"
    "GET /upgrade HTTP/1.1\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\n"
    "HTTP2-Settings: AAMAAABkAAQAAP__\r\n\r\n"
    "POST / HTTP/1.1\r\nHost: node\r\nContent-Length: 4\r\n\r\nbody"
    "GET /last HTTP/1.0\r\n\r\n";

std::deque<HttpRequest> ReadInPieces(std::string_view bytes, size_t piece) {
  HttpRequestReader reader;
  std::deque<HttpRequest> requests;
  for (size_t i = 0; i < bytes.size(); i += piece) {
    EXPECT_EQ(reader.Receive(bytes.substr(i, piece), &requests), 0);
  }
  return requests;
}

TEST(HttpRequestReader, FindsRequestsHoweverTheyArrive) {
  for (size_t piece = 1; piece <= kRequests.size(); ++piece) {
    const std::deque<HttpRequest> requests = ReadInPieces(kRequests, piece);
    ASSERT_EQ(requests.size(), 4u);
    EXPECT_EQ(requests[0].target, "/status?a=b");
    EXPECT_EQ(requests[0].origin, "https://example.org");
    EXPECT_TRUE(requests[0].keep_alive);
    EXPECT_EQ(requests[1].target, "/upgrade");
    EXPECT_TRUE(requests[1].keep_alive);
    EXPECT_EQ(requests[2].method, "POST");
    EXPECT_EQ(requests[2].origin, "");
    EXPECT_FALSE(requests[3].keep_alive);
  }
}

TEST(HttpRequestReader, TakesLinesWithoutCarriageReturnAndIgnoresWhatFollowsTheLastRequest) {
  std::deque<HttpRequest> requests;
  constexpr std::string_view kTyped =
      "POST / HTTP/1.1\nContent-Length: 3\n\n\n\nxGET /last HTTP/1.0\n\nmore";
  ASSERT_EQ(HttpRequestReader().Receive(kTyped, &requests), 0);
  ASSERT_EQ(requests.size(), 2u);
  EXPECT_EQ(requests[1].target, "/last");
}

TEST(HttpRequestReader, TakesFoldedHeadersAndTargetsThatAreNotAscii) {
  constexpr std::string_view kTyped =
      "POST / HTTP/1.1\r\nAccept: a,\r\n b\r\nX: \xC3\xA9\r\nContent-Length: 2\r\n\r\n\xC3\xA9"
      "GET /status?by=Ren\xC3\xA9 HTTP/1.1\r\nOrigin: null\r\n\r\n";
  for (size_t piece = 1; piece <= kTyped.size(); ++piece) {
    const std::deque<HttpRequest> requests = ReadInPieces(kTyped, piece);
    ASSERT_EQ(requests.size(), 2u);
    EXPECT_EQ(requests[1].target, "/status?by=Ren%C3%A9");
    EXPECT_EQ(requests[1].origin, "null");
  }
}

TEST(HttpRequestReader, RefusesWhatIsNoRequestOrTooLarge) {
  std::deque<HttpRequest> requests;
  EXPECT_EQ(HttpRequestReader().Receive("*1\r\n$4\r\nPING\r\n", &requests), 400);
  EXPECT_EQ(HttpRequestReader().Receive("PUT / HTTP/1.1\r\nContent-Length : 0\r\n\r\n", &requests),
            400);
  const std::string large = "GET / HTTP/1.1\r\nX: " + std::string(20'000, 'x');
  EXPECT_EQ(HttpRequestReader().Receive(large, &requests), 431);
  EXPECT_TRUE(requests.empty());
}

}  // namespace
}  // namespace raftd
