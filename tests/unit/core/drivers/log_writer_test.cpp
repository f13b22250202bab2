#include "core/drivers/log_writer.hpp"

#include "kube/os/pipe.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <array>
#include <string>

namespace konductor::core {
namespace {

TEST(LogWriter, drops_and_reports_what_a_blocked_reader_does_not_take) {
  constexpr std::uint64_t count = 5000;
  const kube::Pipe pipe;
  LogWriter writer(pipe.write_end(), 10'000);
  const std::string line = std::string(99, 'x') + "\n";
  for (std::uint64_t i = 0; i < count; ++i) writer.add(line);
  ASSERT_GT(writer.dropped(), 0U);

  std::uint64_t written = 0;
  std::uint64_t reported = 0;
  std::string rest;
  while (written + reported < count) {
    std::array<char, 4096> block{};
    const auto got = ::read(pipe.read_end(), block.data(), block.size());
    ASSERT_GT(got, 0);
    rest.append(block.data(), static_cast<std::size_t>(got));
    for (auto end = rest.find('\n'); end != std::string::npos; end = rest.find('\n')) {
      if (rest.starts_with(line)) {
        ++written;
      } else {
        reported += nlohmann::json::parse(rest.substr(0, end)).at("lines").get<std::uint64_t>();
      }
      rest.erase(0, end + 1);
    }
  }
  EXPECT_EQ(reported, writer.dropped());
  EXPECT_TRUE(writer.flush(std::chrono::seconds{30}));
}

TEST(LogWriter, counts_lines_that_cannot_be_written) {
  LogWriter writer(-1, 10'000);
  writer.add("a\nb\n");
  ASSERT_TRUE(writer.flush(std::chrono::seconds{30}));
  EXPECT_EQ(writer.dropped(), 2U);
}

}  // namespace
}  // namespace konductor::core
