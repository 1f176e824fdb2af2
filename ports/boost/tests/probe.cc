// Flags: `cd $(PREFIX)/lib && ls libboost_*.a | sed "s/^/-l:/"` -lz
#define BOOST_TEST_MODULE probe
#include <boost/archive/text_iarchive.hpp>
#include <boost/archive/text_oarchive.hpp>
#include <boost/archive/xml_woarchive.hpp>
#include <boost/crc.hpp>
#include <boost/filesystem.hpp>
#include <boost/iostreams/filter/gzip.hpp>
#include <boost/iostreams/filtering_stream.hpp>
#include <boost/log/trivial.hpp>
#include <boost/log/utility/setup/console.hpp>
#include <boost/program_options.hpp>
#include <boost/random/random_device.hpp>
#include <boost/regex.hpp>
#include <boost/test/unit_test.hpp>
#include <boost/thread.hpp>
#include <boost/timer/timer.hpp>
#include <sstream>

BOOST_AUTO_TEST_CASE(Headers) {
  boost::crc_32_type c;
  c.process_bytes("a", 1);
  BOOST_TEST(c() == 0xe8b7be43);
}

BOOST_AUTO_TEST_CASE(System) {
  const boost::timer::cpu_timer timer;
  boost::thread([] {
    boost::this_thread::sleep_for(boost::chrono::milliseconds(2));
    boost::filesystem::create_directories("/a/b");
  }).join();
  BOOST_TEST(boost::filesystem::directory_iterator("/a")->path() == "/a/b");
  BOOST_TEST(timer.elapsed().wall > 0);
  boost::random::random_device device;
  BOOST_TEST((device() != device() || device() != device()));
}

BOOST_AUTO_TEST_CASE(Text) {
  namespace options = boost::program_options;
  options::options_description known;
  known.add_options()("port", options::value<int>());
  const char* words[] = {"probe", "--port=80"};
  options::variables_map values;
  options::store(options::parse_command_line(2, words, known), values);
  BOOST_TEST(values["port"].as<int>() == 80);

  std::ostringstream log;
  const auto sink = boost::log::add_console_log(log, boost::log::keywords::format = "<%Message%>");
  BOOST_LOG_TRIVIAL(info) << 42;
  boost::log::core::get()->remove_sink(sink);
  BOOST_TEST(boost::regex_match(log.str(), boost::regex("<\\d+>\n")));
}

BOOST_AUTO_TEST_CASE(Archives) {
  int number = 7;
  std::stringstream packed;
  {
    boost::iostreams::filtering_ostream out(boost::iostreams::gzip_compressor() |
                                            boost::ref(packed));
    boost::archive::text_oarchive(out) << number;
  }
  boost::iostreams::filtering_istream in(boost::iostreams::gzip_decompressor() |
                                         boost::ref(packed));
  number = 0;
  boost::archive::text_iarchive(in) >> number;
  std::wostringstream xml;
  boost::archive::xml_woarchive(xml) << BOOST_SERIALIZATION_NVP(number);
  BOOST_TEST(xml.str().find(L"<number>7</number>") != std::wstring::npos);
}
