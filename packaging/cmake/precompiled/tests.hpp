// The libraries that unit tests include. packaging/cmake/precompiled.cmake explains the unused functions.
#pragma once

#include "values.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#ifdef __clang__
namespace konductor::precompiled {

template <class Left, class Right = Left>
void use_assertions(const Left& left, const Right& right) {
  EXPECT_EQ(left, right) << left;
  EXPECT_NE(left, right);
}

inline void use_gtest(const std::string& text, std::string_view view, const json& value,
                      const std::vector<std::string>& texts) {
  use_assertions(text, text);
  use_assertions(text, view);
  use_assertions(text, text.c_str());
  use_assertions(1, 1);
  use_assertions(1L, 1);
  use_assertions(1UL, 1U);
  use_assertions(value, value);
  use_assertions(value, text);
  use_assertions(value, 1);
  EXPECT_EQ(texts, texts);
  EXPECT_EQ(std::optional(text), text);
  EXPECT_THAT(text, testing::HasSubstr(text));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr(text)));
  EXPECT_THAT(text, testing::AllOf(testing::HasSubstr(text), testing::HasSubstr(text)));
  EXPECT_THAT(text, testing::StartsWith(text));
  EXPECT_THAT(text, testing::EndsWith(text));
  EXPECT_THAT(texts, testing::IsEmpty());
  EXPECT_THAT(texts, testing::Contains("a"));
  EXPECT_THAT(texts, testing::ElementsAre("a", testing::HasSubstr(text)));
  EXPECT_THAT(texts, testing::UnorderedElementsAre("a", "b"));
}

}  // namespace konductor::precompiled
#endif
