#include "core/manifests/portable_enums.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::core {
namespace {

using nlohmann::json;

json crd_with_field(const char* schema) {
  json crd;
  crd[json::json_pointer("/spec/versions/0/schema/openAPIV3Schema/properties/enum/items/additionalProperties")] =
      json::parse(schema);
  return crd;
}

TEST(PortableEnums, a_value_that_loses_its_quotes_turns_the_enum_into_a_pattern) {
  EXPECT_EQ(with_portable_enums(crd_with_field(R"({"type": "string", "enum": ["=", "a|b"], "description": "How."})")),
            crd_with_field(R"({"type": "string", "pattern": "^(=|a\\|b)$", "maxLength": 3,
                               "description": "How. Values: =, a|b."})"));
  EXPECT_EQ(with_portable_enums(crd_with_field(R"({"type": "string", "enum": ["<<"]})")),
            crd_with_field(R"({"type": "string", "pattern": "^(<<)$", "maxLength": 2, "description": "Values: <<."})"));
}

TEST(PortableEnums, other_schemas_stay_as_they_are) {
  for (const char* schema : {R"({"type": "string", "enum": ["==", "on"]})", "true",
                             R"({"x-kubernetes-int-or-string": true, "enum": ["=", 1]})",
                             R"({"type": "object", "default": {"type": "string", "enum": ["="]}})"})
    EXPECT_EQ(with_portable_enums(crd_with_field(schema)), crd_with_field(schema));
}

}  // namespace
}  // namespace konductor::core
