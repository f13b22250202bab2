#include "kondctl/edits/until_flag.hpp"

#include "core/model/primitive.hpp"
#include "kondctl/edits/field_schema.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <memory>
#include <string>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

core::TypedTime ask_plugin(const core::KindDeclaration& kind, const json& object, const std::string& typed,
                           kube::WallTime now) {
  const auto primitive = core::parse_primitive(std::make_shared<const json>(object));
  if (!primitive || !kind.facts.describe) return {};
  const auto facts = kind.facts.describe({.primitive = core::observation_of(*primitive, now), .typed_time = typed});
  return facts ? facts->typed_time : core::TypedTime{};
}

Result<std::string> resolve(const core::TypedTime& answer, const std::string& typed, kube::WallTime now) {
  const auto refuse = [&typed](const std::string& why) {
    return std::unexpected(Error{Errc::bad_config, fmt::format("--until {} {}", kube::quoted(typed), why)});
  };
  if (!answer.problem.empty()) return refuse(answer.problem);
  const std::string& text = answer.time.empty() ? typed : answer.time;
  const auto time = kube::parse_rfc3339(text);
  if (!time) return refuse(fmt::format("is not a time in RFC 3339. Write it like {}", kube::to_rfc3339(now)));
  if (*time <= now) return refuse(fmt::format("has passed: it is {} now. Give a later time", kube::to_rfc3339(now)));
  return text;
}

}  // namespace

Result<std::vector<core::FixedValue>> resolve_until_flag(const core::KindDeclaration& kind,
                                                         const core::CommandDeclaration& command,
                                                         std::vector<core::FixedValue> fields, const json& primitive,
                                                         kube::WallTime now) {
  const json schema = json::parse(kind.spec_schema, nullptr, /*allow_exceptions=*/false);
  for (core::FixedValue& field : fields) {
    const core::FlagDeclaration* flag = command.flag_for(field.path);
    const json* declared = field_schema(schema, field.path);
    const json value = json::parse(field.json, nullptr, /*allow_exceptions=*/false);
    if (flag == nullptr || flag->name != "until" || declared == nullptr || !value.is_string()) continue;
    if (kube::text_at(*declared, "format") != "date-time") continue;
    const auto& typed = value.get_ref<const std::string&>();
    const auto time = resolve(ask_plugin(kind, primitive, typed, now), typed, now);
    if (!time) return std::unexpected(time.error());
    field.json = json(*time).dump();
  }
  return fields;
}

}  // namespace konductor::kondctl
