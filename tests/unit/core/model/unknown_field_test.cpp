#include "core/model/unknown_field.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::core {
namespace {

SpecSchemas schemas_of_an_upgrade() {
  const auto known = R"({"properties": {
    "order": {"enum": ["First"]},
    "free": {"x-kubernetes-preserve-unknown-fields": true},
    "labels": {"additionalProperties": {"properties": {"a": {}}}},
    "items": {"items": {"properties": {"name": {}}}}}})"_json;
  auto served = known;
  served.merge_patch(R"({"properties": {
    "order": {"enum": ["First", "Rotate"]},
    "reserved": {},
    "parallel": {"default": 1},
    "tuning": {"default": {}, "properties": {"depth": {"default": 3}}},
    "perKey": {"properties": {"limit": {"default": 1}}},
    "labels": {"additionalProperties": {"properties": {"b": {}}}},
    "items": {"items": {"properties": {"weight": {"default": 1}}}}}})"_json);
  return {std::make_shared<const nlohmann::json>(known), std::make_shared<const nlohmann::json>(served), {}};
}

TEST(UnknownField, is_what_only_the_crd_has_unless_it_has_the_default) {
  const std::pair<const char*, const char*> cases[] = {
      {R"({"order": "First", "free": {"any": {"thing": 1}}, "labels": {"x": {"a": 1}}})", ""},
      {R"({"reserved": ["a"]})", "spec.reserved"},
      {R"({"reserved": false})", "spec.reserved"},
      {R"({"order": "Rotate"})", R"(spec.order: "Rotate")"},
      {R"({"parallel": 1, "tuning": {"depth": 3}})", ""},
      {R"({"parallel": 2})", "spec.parallel"},
      {R"({"tuning": {"depth": 4}})", "spec.tuning"},
      {R"({"perKey": {"limit": 1}})", "spec.perKey"},
      {R"({"labels": {"x\u001b": {"b": 1}}})", R"(spec.labels.x\x1b.b)"},
      {R"({"items": [{"name": "a", "weight": 1}, {"weight": 2}]})", "spec.items[1].weight"}};
  for (const auto& [spec, field] : cases) {
    for (const auto read : {CrdRead::before_object, CrdRead::after_object})
      EXPECT_EQ(first_unknown(nlohmann::json::parse(spec), schemas_of_an_upgrade(), read), field) << spec;
  }
}

TEST(UnknownField, that_the_crd_lacks_counts_until_the_crd_was_read_again) {
  const auto spec = R"({"newest": 1})"_json;
  EXPECT_EQ(first_unknown(spec, schemas_of_an_upgrade(), CrdRead::before_object), "spec.newest");
  EXPECT_EQ(first_unknown(spec, schemas_of_an_upgrade(), CrdRead::after_object), "");
}

}  // namespace
}  // namespace konductor::core
