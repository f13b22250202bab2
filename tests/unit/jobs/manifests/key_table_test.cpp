#include "jobs/manifests/key_table.hpp"

#include "jobs/workloads/keys.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace konductor::jobs {
namespace {

std::vector<std::string> keys_in_table(const std::vector<core::KindDeclaration>& kinds, KeyRow::Form form) {
  std::vector<std::string> keys;
  for (const KeyRow& row : key_table(kinds))
    if (row.form == form) keys.append_range(row.keys);
  return keys;
}

TEST(KeyTable, explains_each_annotation_that_the_controller_reads) {
  for (const char* key : input_annotations)
    EXPECT_THAT(keys_in_table({}, KeyRow::Form::annotation), ::testing::Contains(std::string(key)));
}

TEST(KeyTable, has_both_names_of_a_foreign_kind_and_no_gate_that_a_pod_cannot_use) {
  std::vector<core::KindDeclaration> kinds(2);
  kinds[0].names = {"Bell", "bells", "bell", ""};
  kinds[0].group = "example.com";
  kinds[1].names = {"Chore", "chores", "chore", ""};
  kinds[1].holders_report = true;
  EXPECT_THAT(
      keys_in_table(kinds, KeyRow::Form::label),
      ::testing::UnorderedElementsAre("sync.konductor.io/bell", "sync.konductor.io/bell.example.com",
                                      "sync.konductor.io/chore", "sync.konductor.io/wait", "konductor.io/pod-gate"));
  EXPECT_THAT(keys_in_table(kinds, KeyRow::Form::scheduling_gate),
              ::testing::UnorderedElementsAre("bell.sync.konductor.io/NAME", "bell.example.com.sync.konductor.io/NAME",
                                              "sync.konductor.io/wait"));
}

}  // namespace
}  // namespace konductor::jobs
