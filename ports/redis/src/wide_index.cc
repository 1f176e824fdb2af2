// Lets indexes and limits have 64 bits, as in LRANGE 0 9007199254740991. No list or set has 2^31
// elements here, so the nearest `long` selects the same ones.
#include <algorithm>
#include <climits>

extern "C" {

int getLongLongFromObjectOrReply(void* client, void* text, long long* value, const char* message);

int getIndexOrReply(void* client, void* text, long* index, const char* message) {
  long long value = 0;
  const int status = getLongLongFromObjectOrReply(client, text, &value, message);
  if (status == 0) *index = static_cast<long>(std::clamp<long long>(value, -LONG_MAX, LONG_MAX));
  return status;
}

}  // extern "C"
