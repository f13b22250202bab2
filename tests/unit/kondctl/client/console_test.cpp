#include "kondctl/client/console.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>
#include <string>

namespace konductor::kondctl::test {
namespace {

class Words : public testing::Test {
 protected:
  std::ostringstream out_;
  std::ostringstream err_;
};

TEST_F(Words, show_each_warning_of_the_api_server_once_and_never_as_a_result) {
  Console console(out_, err_, {});
  for (const char* text : {"v1beta1 is deprecated", "this names another Pod", "v1beta1 is deprecated"}) {
    console.warning(text);
  }
  EXPECT_EQ(err_.str(), "Warning: v1beta1 is deprecated\nWarning: this names another Pod\n");
  EXPECT_EQ(out_.str(), "");
}

TEST_F(Words, take_causes_only_from_values) {
  Console console(out_, err_, {});
  console.error("widget team/unauthorized-jobs does not exist");
  EXPECT_TRUE(console.causes().empty());
  console.error("no", {ErrorReason::unauthenticated});
  ASSERT_EQ(console.causes().size(), 1U);
  EXPECT_EQ(console.causes()[0].reason, ErrorReason::unauthenticated);
}

TEST_F(Words, keep_a_warning_from_acting_on_the_terminal) {
  Console console(out_, err_, {});
  console.warning("a\x1b[2J\r\nWarning: b");
  EXPECT_EQ(err_.str(), "Warning: a\\x1b[2J Warning: b\n");
}

TEST_F(Words, bound_the_warnings_in_length_and_number) {
  Console console(out_, err_, {});
  for (int i = 0; i < 100; ++i) console.warning(std::to_string(i) + std::string(100'000, 'x'));
  const std::string said = err_.str();
  EXPECT_EQ(std::ranges::count(said, '\n'), 21);
  EXPECT_LT(said.size(), 25'000U);
  EXPECT_TRUE(said.ends_with("kondctl: further warnings of the API server are not shown\n")) << said;
}

TEST_F(Words, leave_warnings_out_if_only_errors_are_wanted) {
  GlobalOptions options;
  options.quiet = true;
  Console console(out_, err_, options);
  console.warning("v1beta1 is deprecated");
  EXPECT_EQ(err_.str(), "");
}

}  // namespace
}  // namespace konductor::kondctl::test
