#include "connection.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <sstream>

namespace http {
namespace {

constexpr size_t kMaxLine = 16 * 1024;
constexpr size_t kMaxHeaders = 100;

std::string_view Trim(std::string_view text) {
  const size_t begin = text.find_first_not_of(" \t");
  if (begin == std::string_view::npos) return {};
  return text.substr(begin, text.find_last_not_of(" \t") - begin + 1);
}

}  // namespace

std::string_view Request::Header(const std::string& name) const {
  const auto header = headers.find(name);
  return header == headers.end() ? std::string_view() : header->second;
}

Connection::~Connection() { close(socket_); }

bool Connection::Receive(Request* request) {
  // What the last request's body still holds would be taken for a request.
  char rest[4096];
  while (body_left_ > 0) {
    if (ReadBody(rest, sizeof rest) == 0) return false;
  }
  *request = {};
  std::string line, version;
  if (!ReadLine(&line)) return false;
  std::istringstream(line) >> request->method >> request->target >> version;
  if (!version.starts_with("HTTP/1.") || !request->target.starts_with('/')) return false;
  while (ReadLine(&line) && !line.empty()) {
    const size_t colon = line.find(':');
    if (colon == std::string::npos || request->headers.size() == kMaxHeaders) return false;
    std::string name = line.substr(0, colon);
    std::transform(name.begin(), name.end(), name.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    request->headers[name] = Trim(std::string_view(line).substr(colon + 1));
  }
  const std::string_view size = request->Header("content-length");
  if (!size.empty()) {
    const char* end = size.data() + size.size();
    const auto [stop, error] = std::from_chars(size.data(), end, request->body_size);
    if (error != std::errc() || stop != end) return false;
  }
  body_left_ = request->body_size;
  head_only_ = request->method == "HEAD";
  return line.empty();
}

size_t Connection::ReadBody(char* buffer, size_t size) {
  if (body_left_ == 0 || (input_.empty() && !Fill())) return 0;
  const auto count = static_cast<size_t>(std::min<uint64_t>({size, input_.size(), body_left_}));
  input_.copy(buffer, count);
  input_.erase(0, count);
  body_left_ -= count;
  return count;
}

bool Connection::SendHead(std::string_view status, const Headers& headers, uint64_t size) {
  std::ostringstream head;
  head << "HTTP/1.1 " << status << "\r\nContent-Length: " << size << "\r\n";
  for (const auto& [name, value] : headers) head << name << ": " << value << "\r\n";
  head << "\r\n";
  return Send(head.str());
}

bool Connection::SendBody(std::string_view bytes) { return head_only_ || Send(bytes); }

bool Connection::Send(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t count = send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (count <= 0) return false;
    bytes.remove_prefix(static_cast<size_t>(count));
  }
  return true;
}

bool Connection::ReadLine(std::string* line) {
  size_t end;
  while ((end = input_.find('\n')) == std::string::npos) {
    if (input_.size() > kMaxLine || !Fill()) return false;
  }
  *line = input_.substr(0, end);
  input_.erase(0, end + 1);
  if (line->ends_with('\r')) line->pop_back();
  return true;
}

bool Connection::Fill() {
  char buffer[64 * 1024];
  const ssize_t count = recv(socket_, buffer, sizeof buffer, 0);
  if (count <= 0) return false;
  input_.append(buffer, static_cast<size_t>(count));
  return true;
}

}  // namespace http
