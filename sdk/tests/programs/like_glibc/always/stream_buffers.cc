// File streams, string streams and the standard streams work as with libstdc++.
#include <sys/stat.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

namespace {

template <class... Values>
void Print(const char* name, const Values&... values) {
  std::cout << name << ':';
  ((std::cout << ' ' << values), ...);
  std::cout << '\n';
}

std::string Line(std::istream& stream) {
  std::string line;
  std::getline(stream, line);
  return line;
}

std::string Available(std::istream& stream) {
  std::string text;
  char part[4];
  while (const auto size = stream.readsome(part, sizeof part)) text.append(part, size);
  return text;
}

std::fstream Open(const std::string& contents, std::ios::openmode mode) {
  std::ofstream("file") << contents;
  return std::fstream("file", mode);
}

void ReadFiles() {
  auto file = Open("hello world", std::ios::in);
  Print("in_avail", file.rdbuf()->in_avail());
  Print("readsome", Available(file));
  Print("unget after a seek", file.seekg(4).unget().get());
  Print("putback of another character", file.putback('X').get());
  Print("unget at the start", file.seekg(0).unget().bad());

  file = Open("old", std::ios::in);
  Line(file);
  std::ofstream("file", std::ios::app) << "new";
  file.clear();
  Print("a file that grows", Line(file));

  std::string digits;
  for (int i = 0; i < 5000; ++i) digits += std::to_string(i);
  file = Open(digits, std::ios::in);
  file.ignore(8200);
  for (int i = 0; i < 30; ++i) file.unget();
  Print("many ungets", Line(file) == digits.substr(8170));
}

void WriteFiles() {
  auto file = Open("one two three", std::ios::in | std::ios::out);
  std::string word;
  file >> word;
  file << "-TWO";
  file >> word;
  file.seekg(0);
  Print("no seek between reads and writes", word, Line(file));
  Print("tellp when appending", Open("abc", std::ios::app).tellp());
}

template <class Char>
std::string Rest(std::basic_istream<Char>& stream) {
  std::string text;
  for (Char each; stream.get(each);) text += static_cast<char>(each);
  return text;
}

template <class Char>
void MoveFiles() {
  std::ofstream("file") << "abcdefghijklmnopqrstuvwxyz";
  std::basic_ifstream<Char> first, second, buffered("file");
  for (auto* unbuffered : {&first, &second}) {
    unbuffered->rdbuf()->pubsetbuf(nullptr, 0);
    unbuffered->open("file");
  }
  first.ignore(2).peek();
  second.ignore(11).peek();
  auto moved = std::move(first);
  moved.swap(second);
  buffered.ignore(4);
  second.swap(buffered);
  Print("moved and swapped", Rest(moved), Rest(second), Rest(buffered));

  first.open("file");  // NOLINT(bugprone-use-after-move)
  first.ignore(1);
  auto reopened = std::move(first);
  Print("opened after a move", Rest(reopened));
}

void ReadDirectory() {
  std::ifstream lines("."), numbers("."), bytes(".");
  int number = 0;
  Line(lines);
  numbers >> number;
  Print("directory", lines.bad(), lines.eof(), numbers.bad());
  try {
    bytes.rdbuf()->sgetc();
  } catch (const std::ios::failure& error) {
    Print("failure", error.code().value());
  }
}

void ReadPipe() {
  if (mkfifo("fifo", 0600) != 0) return;
  std::fstream writer("fifo");
  std::ifstream reader("fifo");
  writer << "first\n" << std::flush;
  Print("a line of an open pipe", Line(reader));
  writer << "second" << std::flush;
  Print("the rest", Available(reader));
  reader.close();
  Print("close", reader.fail());
}

void UseStrings() {
  std::stringstream both;
  both << "written";
  Print("readsome", Available(both));

  char input[] = "12 34";
  std::istringstream reader;
  reader.rdbuf()->pubsetbuf(input, 5);
  Print("pubsetbuf", Line(reader));
  Print("pubseekpos", reader.rdbuf()->pubseekpos(3));

  char output[8] = {};
  std::ostringstream writer;
  writer.rdbuf()->pubsetbuf(output, 7);
  writer << "abc" << 1;
  Print("pubsetbuf", output, writer.tellp());
}

void UsePaths() {
  Print("create_directories", std::filesystem::create_directories("a/b/"));
  std::error_code error;
  const bool is_same = std::filesystem::equivalent("a", "missing", error);
  Print("equivalent", is_same, static_cast<bool>(error));
}

void SeekInput() {
  Open("first\nsecond\n", std::ios::in);
  if (freopen("file", "r", stdin) == nullptr) return;
  Print("size of the input", std::cin.seekg(0, std::ios::end).tellg());
  Print("second line", Line(std::cin.seekg(6)));
  Print("position after unget", std::cin.unget().tellg());
}

}  // namespace

int main() {
  ReadFiles();
  WriteFiles();
  MoveFiles<char>();
  MoveFiles<wchar_t>();
  ReadDirectory();
  ReadPipe();
  UseStrings();
  UsePaths();
  SeekInput();
}
