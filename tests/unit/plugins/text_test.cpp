#include <konductor/digest.hpp>
#include <konductor/quantity.hpp>
#include <konductor/text.hpp>

#include <gtest/gtest.h>

#include <string>

namespace konductor::plugin {
namespace {

TEST(PluginQuantity, is_what_kubernetes_writes) {
  EXPECT_EQ(parse_quantity("3"), 3);
  EXPECT_EQ(parse_quantity("-1.5"), -1.5);
  EXPECT_EQ(parse_quantity("500m"), 0.5);
  EXPECT_EQ(parse_quantity("700m"), 0.7);
  EXPECT_EQ(parse_quantity("2k"), 2000);
  EXPECT_EQ(parse_quantity("10Gi"), 10.0 * 1024 * 1024 * 1024);
  for (const char* text : {"", "Gi", "5 Gi", "5gi", "5GiB", " 5", "five"}) EXPECT_FALSE(parse_quantity(text)) << text;
}

TEST(PluginQuantity, compares_sizes_and_other_texts_only_as_equal) {
  struct Comparison {
    const char* left;
    const char* holds;  // of = != < <= > >=, those that do
    const char* right;
  };
  const Comparison cases[] = {
      {"10Gi", " = <= >= ", "10240Mi"}, {"500m", " != < <= ", "1"}, {"2", " != > >= ", "1.5"},
      {"a", " = <= >= ", "a"},          {"a", " != ", "b"},         {"1", " != ", "one"},
  };
  for (const auto& [left, holds, right] : cases) {
    for (const std::string op : {"=", "!=", "<", "<=", ">", ">="}) {
      const bool expected = std::string(holds).contains(" " + op + " ");
      EXPECT_EQ(compares(left, op, right), expected) << left << " " << op << " " << right;
    }
  }
  EXPECT_FALSE(compares("1", "~", "2"));
}

TEST(PluginText, is_taken_apart) {
  std::string_view text = "job/a";
  EXPECT_EQ(take_until('/', text), "job");
  EXPECT_EQ(take_until('/', text), "a");
  EXPECT_EQ(take_until('/', text), "");
}

TEST(PluginText, is_trimmed_at_both_ends) {
  EXPECT_EQ(trimmed(" \ta b\r\n"), "a b");
  EXPECT_EQ(trimmed(" \n"), "");
  EXPECT_EQ(trimmed({}), "");
}

TEST(PluginText, is_one_of_the_words_in_any_letter_case) {
  EXPECT_EQ(one_of("Complete Failed", "failed"), "Failed");
  EXPECT_EQ(one_of("Complete Failed", "Fail"), "");
  EXPECT_EQ(one_of("Complete Failed", ""), "");
}

TEST(PluginText, of_other_objects_is_cut_between_characters) {
  EXPECT_EQ(one_line("a\nb\tc", 9), "a b c");
  EXPECT_EQ(one_line("abc", 3), "abc");
  EXPECT_EQ(one_line("ab\xc3\xa4", 4), "ab\xc3\xa4");
  EXPECT_EQ(one_line("ab\xc3\xa4 and more", 6), "ab...");
  EXPECT_EQ(one_line("ab\xc3\xa4 and more", 7), "ab\xc3\xa4...");
  EXPECT_EQ(one_line("\xc3\xa4", 1), ".");
}

TEST(Digest, never_changes_and_is_read_as_it_was_written) {
  std::string text;
  plugin::append_hex(text, plugin::digest("caf\xc3\xa9"), 16);
  EXPECT_EQ(text, "97e593183a8ce54b");
  EXPECT_EQ(plugin::parse_hex<std::uint64_t>(text), plugin::digest("caf\xc3\xa9"));
  for (const char* bad : {"", "g", "-1", "A", "8000000000000000"})
    EXPECT_FALSE(plugin::parse_hex<std::int64_t>(bad)) << bad;
}

}  // namespace
}  // namespace konductor::plugin
