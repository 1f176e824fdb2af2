#include "raft-wasm/node/options.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "raft-storage/posix_env.h"
#include "raft-storage/state_file.h"

namespace raftd {
namespace {

const std::vector<std::string> kGood = {"--id", "1", "--peers", "1=a:7000,2=b:7000", "--data", "d"};

// The sentence with which the arguments are refused; empty if they are not.
std::string Problem(std::vector<std::string> arguments, Options* options) {
  return ParseOptions(arguments, options).message();
}

std::vector<std::string> With(std::vector<std::string> more) {
  std::vector<std::string> all = kGood;
  all.insert(all.end(), more.begin(), more.end());
  return all;
}

TEST(Options, AreReadFromArguments) {
  Options options;
  ASSERT_EQ(Problem(With({"--client=7001", "--redirect", "--http", "8080"}), &options), "");
  EXPECT_EQ(options.id, raft::NodeId(1));
  EXPECT_EQ(options.own_address(), (Endpoint{"a", 7000}));
  EXPECT_EQ(options.peers.at(raft::NodeId(2)), (Endpoint{"b", 7000}));
  EXPECT_EQ(options.client_port, 7001);
  EXPECT_EQ(options.http_port, 8080);
  EXPECT_TRUE(options.redirect);
  EXPECT_TRUE(options.pre_vote);
  ASSERT_EQ(Problem(With({"--pre-vote=no", "--check-quorum=no"}), &options), "");
  EXPECT_FALSE(options.pre_vote);
  EXPECT_FALSE(options.check_quorum);
}

TEST(Options, SayWhatIsWrongAndWhatToDo) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{}, "--id is missing"},
      {{"--id", "1"}, "--data is missing"},
      {{"--id", "1", "--data", "d"}, "--address is missing"},
      {{"--id", "3", "--peers", "1=a:1", "--data", "d"}, "--peers does not name node 3"},
      {With({"--join", "a:1"}), "exclude each other"},
      {{"--id", "1", "--join", "a:1", "--address", "b:1", "--data", "d", "--restore", "f"},
       "--restore starts a new cluster"},
      {With({"--restore", "."}), "--data is inside the source"},
      {{"restore", "f"}, "with --restore SOURCE"},
      {With({"--backup", "f"}), "run raftd backup HOST:PORT FILE"},
      {{"backup", "a:1"}, "usage: raftd backup HOST:PORT FILE"},
      {{"backup", "a:1", "f", "g"}, "usage: raftd backup HOST:PORT FILE"},
      {{"backup", "a:1", "f", "--data", "d"}, "usage: raftd backup HOST:PORT FILE"},
      {{"backup", "f", "a:1"}, "'f'"},
      {With({"--http", "6379"}), "two ports are the same"},
      {With({"--id"}), "--id needs a value: --id N"},
      {With({"--id", "0"}), "--id: '0' is not the id of a node"},
      {With({"--peers", "1=a:1,1=b:1"}), "node 1 is listed twice"},
      {With({"--peers", "a:1"}), "'a:1' is not ID=HOST:PORT"},
      {With({"--client", "99999"}), "'99999' is not a number from 1 to 65535"},
      {With({"--redirect=maybe"}), "is not yes or no"},
      {With({"--prot", "1"}), "'--prot' is not an option"},
      {With({"stray"}), "'stray' is not an option"},
      {With({"--max-memory", "1.5gb"}), "is not a size"},
      {With({"--max-memory", "17179869184gb"}), "is not a size"},
      {With({"--snapshot-bytes", "0kb"}), "is not a size"},
      {With({"--http-bind", "127.0.0.1:80"}), "without a port"},
      {With({"--password=x"}), "'--password' is not an option; put it in a file"},
      {With({"--password-file", "/missing"}), "--password-file: cannot read /missing"},
      {With({"--config", "/missing"}), "/missing"},
  };
  for (const auto& [arguments, expected] : cases) {
    Options options;
    const std::string problem = Problem(arguments, &options);
    EXPECT_NE(problem.find(expected), std::string::npos) << "'" << problem << "' for " << expected;
    EXPECT_EQ(problem.find('\n'), std::string::npos);
  }
}

class OptionsFile : public testing::Test {
 protected:
  ~OptionsFile() override {
    std::filesystem::remove(path_);
    std::filesystem::remove_all(data_);
  }
  std::vector<std::string> Write(const std::string& content) {
    std::ofstream(path_, std::ios::binary) << content;
    return {"--config", path_};
  }

  // The options of a file that must be valid, but may be incomplete.
  Options Read(const std::string& content) {
    Write(content);
    Options options;
    EXPECT_EQ(Problem({"--print-config", "--config", path_}, &options), "") << content;
    return options;
  }

  const std::string path_ =
      std::filesystem::temp_directory_path() / ("raftd-options-" + std::to_string(getpid()));
  const std::string data_ = path_ + " # old";
};

TEST_F(OptionsFile, ArgumentsGoFirstWhereverTheyStand) {
  std::vector<std::string> arguments = Write(
      "\xEF\xBB\xBF# a node\r\n\r\nid=1\r\n peers = 1=a:1 \r\ndata = /with blanks\r\nclient = "
      "5\r\n");
  arguments.insert(arguments.end(), {"--client", "6"});
  Options options;
  ASSERT_EQ(Problem(arguments, &options), "");
  EXPECT_EQ(options.data, "/with blanks");
  EXPECT_EQ(options.client_port, 6);
}

TEST_F(OptionsFile, NamesTheLineThatIsWrong) {
  Options options;
  EXPECT_NE(Problem(Write("id = 1\nport = 2\n"), &options).find(" line 2: 'port' is not an option"),
            std::string::npos);
  EXPECT_NE(Problem(Write("id = x\n"), &options).find(" line 1: id: 'x'"), std::string::npos);
}

TEST_F(OptionsFile, MayBeWrittenAsOthersAre) {
  Options options;
  ASSERT_EQ(Problem(Write("id = 1\rpeers = '1=a:1'\rdata = \"d\""), &options), "");
  EXPECT_EQ(options.own_address(), (Endpoint{"a", 1}));
  EXPECT_EQ(options.data, "d");
}

TEST_F(OptionsFile, AcceptsCommonSpellings) {
  const std::string expected = ConfigText(
      Read("id = 1\npeers = 1=a:1,2=b:1\ndata = /my data\nmax-memory = 2097152\nredirect = yes\n"
           "pre-vote = no\nlog-level = warning\n"));
  for (const char* content :
       {"ID = 1  # comment\nPeers=1=a:1, 2=b:1\t#c\ndata = /my data #c\nmax_memory = 2mb\n"
        "redirect = true\nPRE_VOTE = Off\nlog_level = WARN",
        "id 1\npeers 1=a:1,2=b:1\ndata \"/my\\x20data\" # \"c\"\nmaxmemory\t2048KB\n"
        "redirect on\npre-vote 0\nloglevel 'warning'\n",
        "id = '1'# c\npeers = \"1=a:1,2=b:1\"\ndata = \"/my data\" # it's \"c\"\n"
        "maxMemory = 2 MiB\nredirect = YES\npre-vote = false\nlog-level = Warning\n"}) {
    EXPECT_EQ(ConfigText(Read(content)), expected) << content;
  }
  EXPECT_EQ(Read("max-memory 3g").max_memory, 3'000'000'000U);
  EXPECT_EQ(Read("max-memory 3gb").max_memory, uint64_t{3} << 30);
  EXPECT_EQ(Read("snapshot-bytes 5k").snapshot_bytes, 5000U);
}

TEST_F(OptionsFile, MayBeUtf16) {
  for (const std::u16string text : {u"\uFEFFdata = é€𝄞\r\n", u"data = é€𝄞\r\n"}) {
    for (const int first_shift : {0, 8}) {
      std::string bytes;
      for (const char16_t unit : text) {
        bytes +=
            {static_cast<char>(unit >> first_shift), static_cast<char>(unit >> (8 - first_shift))};
      }
      EXPECT_EQ(Read(bytes).data, "é€𝄞");
      Options options;
      EXPECT_NE(Problem(Write(bytes + "x"), &options).find("is not text"), std::string::npos);
    }
  }
}

TEST_F(OptionsFile, KeepsHashesAndBackslashesThatBelongToAValue) {
  for (const std::string value : {"a#b", "disk #2", "#1", "C:\\new", "it's", "\"open", "a=b"}) {
    EXPECT_EQ(Read("data = " + value).data, value);
    EXPECT_EQ(Read("cluster = '" + value + "'").cluster, value);
  }
  EXPECT_EQ(Read("cluster = team #1").warnings.size(), 1U);
}

TEST_F(OptionsFile, KeepsACommentThatTheNodeWasCreatedWith) {
  const std::string content = "id = 1 # one\ndata = " + data_ + "\ncluster = prod # live\n";
  EXPECT_EQ(Read(content).data, path_);
  EXPECT_EQ(Read(content).cluster, "prod");
  std::unique_ptr<raft::DataDirectory> directory;
  std::unique_ptr<raft::StateFile> state;
  ASSERT_TRUE(raft::DataDirectory::Open(raft::PosixEnv(), data_, &directory).ok());
  EXPECT_EQ(Read(content).data, data_);
  EXPECT_EQ(Read(content).cluster, "prod");
  const raft::Identity identity = {ClusterNumber("prod # live"), raft::NodeId(1)};
  ASSERT_TRUE(raft::StateFile::Create(directory.get(), identity, &state).ok());
  EXPECT_EQ(Read(content).cluster, "prod # live");
}

TEST_F(OptionsFile, PrintsTheSettingsInEffectAndReadsThemBack) {
  EXPECT_EQ(ConfigText(Read(ConfigText({}))), ConfigText({}));
  for (const std::string data : {"d", " a # b ", "\"q\"", "it's \" # \\", "two\nlines é"}) {
    Write("id = 7\nclient = 5\nhttp-allow-host = a, [::1]");
    Options options;
    ASSERT_EQ(Problem({"--print-config", "--config", path_, "--client", "6", "--data", data,
                       "--peers", "7=[::1]:1", "--pre-vote", "off"},
                      &options),
              "");
    const Options again = Read(ConfigText(options));
    EXPECT_EQ(ConfigText(again), ConfigText(options));
    EXPECT_EQ(again.own_address(), (Endpoint{"::1", 1}));
    EXPECT_EQ(again.client_port, 6);
    EXPECT_EQ(again.data, data);
    EXPECT_FALSE(again.pre_vote);
  }
}

TEST_F(OptionsFile, RefusesBadSecretsWithoutPrintingThem) {
  Options options;
  for (const std::string& content :
       {std::string("\n"), std::string("sesame\nmore"), "sesame" + std::string(16'384, 'x')}) {
    Write(content);
    const std::string problem = Problem(With({"--peer-secret-file", path_}), &options);
    EXPECT_TRUE(problem.starts_with(path_)) << problem;
    EXPECT_EQ(problem.find("sesame"), std::string::npos);
  }
  for (const char* content : {"requirepass sesame", "id = 1\npassword = sesame", "sesame==\n",
                              "sesame=1", "sesame and more words", "sesame"}) {
    const std::string problem = Problem(Write(content), &options);
    EXPECT_TRUE(problem.starts_with(path_)) << problem;
    EXPECT_EQ(problem.find("sesame"), std::string::npos);
  }
  ASSERT_EQ(Problem(With({"--password-file", path_}), &options), "");
  EXPECT_EQ(options.password, "sesame");
  EXPECT_EQ(ConfigText(options).find("sesame"), std::string::npos);
  EXPECT_NE(Problem(With({"--password-file", path_, "--recording-data"}), &options), "");
}

TEST(Options, HelpFitsEightyColumns) {
  std::istringstream help(HelpText());
  for (std::string line; std::getline(help, line);) EXPECT_LE(line.size(), 80U) << line;
}

}  // namespace
}  // namespace raftd
