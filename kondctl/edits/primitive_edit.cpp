#include "kondctl/edits/primitive_edit.hpp"

#include "core/model/unknown_field.hpp"
#include "core/model/wait_verdict.hpp"
#include "kondctl/edits/field_schema.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>
#include <string_view>

namespace konductor::kondctl {
namespace {

using nlohmann::json;

constexpr std::size_t max_value_bytes = 60;  // bytes that are shown

// Returns "size" for "spec.size", and "weight" for "spec.parts[].weight".
std::string shown_name(const std::string& path) {
  constexpr std::string_view spec = "spec.";
  constexpr std::string_view element = "[].";
  const std::size_t at = path.find(element);
  if (at != std::string::npos) return path.substr(at + element.size());
  const std::string name = path.starts_with(spec) ? path.substr(spec.size()) : path;
  return name.substr(0, name.find('['));
}

}  // namespace

json compose_primitive(const core::KindDeclaration& kind, const std::string& name,
                       std::span<const core::FixedValue> fields) {
  json object = compose_change(fields);
  object["apiVersion"] = kind.group_version();
  object["kind"] = kind.names.kind;
  kube::set_path(object, "metadata.name", name);
  if (!object.contains("spec")) object["spec"] = json::object();  // all kinds require a spec, even if it is empty
  return object;
}

json with_spec_defaults(const core::KindDeclaration& kind, json primitive) {
  const json schema = json::parse(kind.spec_schema, nullptr, /*allow_exceptions=*/false);
  primitive["spec"] = core::with_defaults(std::move(primitive["spec"]), &schema);
  return primitive;
}

json compose_change(std::span<const core::FixedValue> fields) {
  json change = json::object();
  for (const core::FixedValue& field : fields)
    kube::set_path(change, field.path, json::parse(field.json, nullptr, /*allow_exceptions=*/false));
  return change;
}

std::string describe_fields(std::span<const core::FixedValue> fields) {
  // A command's fixed null removes a field. That is worth showing only if the command does nothing else.
  const bool sets_a_value = std::ranges::any_of(fields, [](const auto& field) { return field.json != "null"; });
  std::string text;
  const std::string* last_path = nullptr;
  for (const core::FixedValue& field : fields) {
    const json value = json::parse(field.json, nullptr, /*allow_exceptions=*/false);
    if (value.is_null() && sets_a_value) continue;
    std::string shown = value.is_string() ? value.get<std::string>() : field.json;
    if (value.is_null()) shown = "unset";
    const bool continues_list = field.path.ends_with("[]") && last_path != nullptr && *last_path == field.path;
    if (!continues_list) text += (text.empty() ? "" : ", ") + shown_name(field.path);
    text += " " + kube::one_line(shown, max_value_bytes);
    last_path = &field.path;
  }
  return text;
}

std::optional<MissingFlag> find_missing_flag(const core::KindDeclaration& kind, const core::CommandDeclaration& command,
                                             std::span<const core::FixedValue> fields) {
  const json schema = json::parse(kind.spec_schema, nullptr, /*allow_exceptions=*/false);
  const json change = compose_change(fields);
  for (const core::FixedValue& field : fields) {
    const core::FlagDeclaration* given = command.flag_for(field.path);
    const std::string parent = field.path.substr(0, field.path.rfind('.'));
    const bool is_in_list = parent.contains('[');
    if (given == nullptr || is_in_list) continue;
    const json* object = field_schema(schema, parent);
    const json* required = object == nullptr ? nullptr : kube::find_field(*object, "required");
    if (required == nullptr || !required->is_array()) continue;
    for (const json& name : *required) {
      const std::string path = parent + "." + kube::text_at(name, "");
      const core::FlagDeclaration* flag = command.flag_for(path);
      const json* field_spec = field_schema(schema, path);
      const bool has_no_default = field_spec != nullptr && !field_spec->contains("default");
      if (flag != nullptr && has_no_default && kube::find_path(change, path) == nullptr)
        return MissingFlag{path, fmt::format("--{} needs --{}", given->name, flag->name)};
    }
  }
  return std::nullopt;
}

std::vector<ImpliedObject> implied_objects(const core::CommandDeclaration& command,
                                           std::span<const core::FixedValue> fields) {
  std::vector<ImpliedObject> implied;
  std::set<std::string> named_by_flag;
  for (const core::FixedValue& field : fields) {
    const core::FlagDeclaration* flag = command.flag_for(field.path);
    const std::string parent = field.path.substr(0, field.path.rfind('.'));
    if (flag == nullptr || !parent.starts_with("spec.") || parent.contains('[')) continue;
    if (kube::is_same_name(flag->name, shown_name(parent))) named_by_flag.insert(parent);
    if (!std::ranges::contains(implied, parent, &ImpliedObject::path)) implied.push_back({flag->name, parent});
  }
  // The command's fixed values are its purpose, so the objects that contain them are no side effect either.
  for (const core::FixedValue& fixed : command.fixed) named_by_flag.insert(fixed.path.substr(0, fixed.path.rfind('.')));
  std::erase_if(implied, [&named_by_flag](const ImpliedObject& object) { return named_by_flag.contains(object.path); });
  return implied;
}

std::optional<std::string> find_implied_object_warning(const core::KindDeclaration& kind, const ImpliedObject& implied,
                                                       const json& before, const json& after) {
  const json* added = kube::find_path(after, implied.path);
  if (added == nullptr || kube::find_path(before, implied.path) != nullptr) return std::nullopt;
  const json schema = json::parse(kind.spec_schema, nullptr, /*allow_exceptions=*/false);
  const json* field = field_schema(schema, implied.path);
  json undo = json::object();
  kube::set_path(undo, implied.path, json(nullptr));
  const std::string description = field == nullptr ? std::string{} : kube::text_at(*field, "description");
  const std::string undo_command =
      fmt::format("kubectl patch {} {} -n {} --type=merge -p '{}'", kind.full_name(),
                  kube::text_at(after, "metadata.name"), kube::text_at(after, "metadata.namespace"), undo.dump());
  return fmt::format("--{} has turned on {}, which is now {}. {} To turn it off: {}", implied.flag, implied.path,
                     added->dump(), description, undo_command);
}

std::string how_to_change(const core::KindDeclaration& kind) {
  const auto set = std::ranges::find(kind.commands, core::Action::set, &core::CommandDeclaration::action);
  if (set == kind.commands.end()) return {};
  return fmt::format("; to change it, use `kondctl {} {}`", kind.display_name(), set->verb);
}

std::optional<std::string> find_no_effect_warning(const core::KindDeclaration& kind, const std::string& subject,
                                                  const json& object) {
  using Kind = core::WaitVerdict::Kind;
  // A kind that only observes other objects is evaluated again after a change of its spec.
  if (kind.mode == core::Mode::observed) return std::nullopt;
  const auto verdict = core::wait_verdict(object, kind.wait, /*round=*/{});
  const std::string why = verdict.message.empty() ? "" : ": " + verdict.message;
  if (verdict.kind == Kind::failed)
    return fmt::format(
        "{} is {}, which is final, so this change has no effect{}. To try again, delete it and create it again",
        subject, kind.wait.failed_phase, why);
  // A kind that counts claims opens for good, unless it has rounds. Then the change counts for the next round.
  const bool is_final = kind.mode == core::Mode::counted && !core::has_rounds(object, kind.wait);
  if (verdict.kind != Kind::served || !is_final) return std::nullopt;
  return fmt::format("{} is {} already, so this change does not affect workloads that waited for it{}", subject,
                     kind.wait.open_phase, why);
}

}  // namespace konductor::kondctl
