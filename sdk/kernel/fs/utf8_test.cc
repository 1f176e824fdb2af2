#include "fs/utf8.h"

#include <gtest/gtest.h>

namespace kernel {
namespace {

TEST(IsUtf8, AcceptsTheFirstAndLastCharacterOfEachLength) {
  for (const char* text : {"", "a\x7f", "\xc2\x80", "\xdf\xbf", "\xe0\xa0\x80", "\xed\x9f\xbf",
                           "\xef\xbf\xbf", "\xf0\x90\x80\x80", "\xf4\x8f\xbf\xbf"}) {
    EXPECT_TRUE(IsUtf8(text)) << text;
  }
}

TEST(IsUtf8, RefusesOverlongFormsSurrogatesAndBrokenSequences) {
  for (const char* text : {"\x80", "\xff", "\xc1\xbf", "\xe0\x9f\xbf", "\xf0\x8f\xbf\xbf",
                           "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xe2\x82", "\xc3("}) {
    EXPECT_FALSE(IsUtf8(text)) << text;
  }
}

TEST(EscapeBytes, ChangesOnlyInvalidBytesAndEscapes) {
  EXPECT_EQ(EscapeBytes("a\u00e9\U0010ffff"), "a\u00e9\U0010ffff");
  EXPECT_EQ(EscapeBytes("\xe9t\xe2\x82"), "\U0010fee9t\U0010fee2\U0010fe82");
  EXPECT_EQ(EscapeBytes("\U0010fe80"), "\U0010fef4\U0010fe8f\U0010feba\U0010fe80");
}

TEST(EscapeBytes, IsReversible) {
  for (const char* bytes : {"", "a", "\x80\xff", "\xf4\x8f\xba", "\xf4\x8f\xbbx", "\U0010feff"}) {
    EXPECT_TRUE(IsUtf8(EscapeBytes(bytes))) << bytes;
    EXPECT_EQ(UnescapeBytes(EscapeBytes(bytes)), bytes);
  }
}

}  // namespace
}  // namespace kernel
