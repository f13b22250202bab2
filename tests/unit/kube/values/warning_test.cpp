#include "kube/values/warning.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::kube {
namespace {

using Texts = std::vector<std::string>;

TEST(Warnings, are_the_quoted_texts_of_the_api_servers_code) {
  EXPECT_EQ(warnings_in(R"(299 - "v1beta1 Widget is deprecated")"), Texts{"v1beta1 Widget is deprecated"});
  EXPECT_EQ(warnings_in(R"(299 - "an old one" "Mon, 15 Jan 2024 10:30:00 GMT")"), Texts{"an old one"});
  EXPECT_EQ(warnings_in(R"(110 cache "Response is Stale", 299 - "one, with a comma",299 - "two")"),
            (Texts{"one, with a comma", "two"}));
  EXPECT_EQ(warnings_in(R"(299 - "the field \"size\" has a \\")"), Texts{R"(the field "size" has a \)"});
}

TEST(Warnings, end_where_the_header_cannot_be_read) {
  for (const char* header : {"", " ", "299", "299 -", "299 - text", R"(299 - ")", R"(299 - "open)", R"(299 - "a\)",
                             R"(299 - "")", R"("text")", R"(2999 - "text")", ",,,"}) {
    EXPECT_EQ(warnings_in(header), Texts{}) << header;
  }
  EXPECT_EQ(warnings_in(R"(299 - "one" and more, 299 - "two")"), Texts{"one"});
  EXPECT_EQ(warnings_in(R"(299 - "one", 299 - "two)"), Texts{"one"});
}

}  // namespace
}  // namespace konductor::kube
