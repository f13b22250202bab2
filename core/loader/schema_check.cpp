#include "core/loader/schema_check.hpp"

#include "core/manifests/host_fields.hpp"
#include "kube/values/json_text.hpp"
#include "kube/values/names.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <fmt/format.h>

// A plugin declares only its own fields of a CRD, as a *fragment* of an OpenAPI schema. check_kind_schemas() merges
// each fragment into the host's properties, and looks up the fields that the kind names in the merged schema.
namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::size_t max_schema = std::size_t{256} << 10U;
constexpr std::array schema_types = {"array", "boolean", "integer", "number", "object", "string"};

Result<void> check_property(const std::string& path, const json& schema);

Result<void> check_properties(const std::string& path, const json& properties) {
  if (!properties.is_object()) return std::unexpected(bad_declaration(path + ": properties is not an object"));
  for (const auto& [name, schema] : properties.items()) {
    if (!kube::is_field_name(name))
      return std::unexpected(
          bad_declaration(fmt::format("{}.{}: the name must be camelCase letters and digits", path, name)));
    if (auto checked = check_property(path + "." + name, schema); !checked) return checked;
  }
  return {};
}

Result<void> check_property(const std::string& path, const json& schema) {
  if (!schema.is_object()) return std::unexpected(bad_declaration(path + ": a schema must be an object"));
  const auto text_of = [&](const char* key) {
    const auto at = schema.find(key);
    return at != schema.end() && at->is_string() ? at->get<std::string>() : std::string{};
  };
  const auto is_true = [&](const char* key) { return schema.contains(key) && schema[key] == true; };
  const auto type = text_of("type");
  const bool is_untyped = is_true("x-kubernetes-preserve-unknown-fields") || is_true("x-kubernetes-int-or-string");
  if (type.empty() && !is_untyped) return std::unexpected(bad_declaration(path + ": the type is missing"));
  if (!type.empty() && !std::ranges::contains(schema_types, type))
    return std::unexpected(bad_declaration(
        fmt::format("{}: the type \"{}\" is none of array, boolean, integer, number, object, string", path, type)));
  if (text_of("description").empty()) return std::unexpected(bad_declaration(path + ": the description is missing"));
  if (type == "array") {
    if (!schema.contains("items")) return std::unexpected(bad_declaration(path + ": items is missing"));
    return check_property(path + "[]", schema["items"]);
  }
  if (schema.contains("additionalProperties")) return check_property(path + ".*", schema["additionalProperties"]);
  if (type == "object" && !is_untyped && !schema.contains("properties"))
    return std::unexpected(bad_declaration(path + ": an object needs properties"));
  if (!schema.contains("properties")) return {};
  return check_properties(path, schema["properties"]);
}

Result<void> check_required(const std::string& path, const json& fragment) {
  if (!fragment.contains("required")) return {};
  if (!fragment["required"].is_array()) return std::unexpected(bad_declaration(path + ": required is not a list"));
  for (const auto& name : fragment["required"]) {
    const bool known =
        name.is_string() && fragment.contains("properties") && fragment["properties"].contains(name.get<std::string>());
    if (!known)
      return std::unexpected(
          bad_declaration(fmt::format("{}: required names {}, which is none of its properties", path, name.dump())));
  }
  return {};
}

Result<void> merge_fragment(const std::string& key, const std::string& text, json& host_properties) {
  if (text.empty()) return {};
  const auto fragment = kube::parse_object(text, max_schema);
  if (!fragment) return std::unexpected(bad_declaration(key + " " + fragment.error().detail));
  for (const auto& [name, unused] : fragment->items())
    if (name != "properties" && name != "required")
      return std::unexpected(bad_declaration(
          fmt::format("{}: has the field \"{}\"; only properties and required are allowed", key, name)));
  if (auto checked = check_required(key, *fragment); !checked) return checked;
  if (!fragment->contains("properties")) return {};
  if (auto checked = check_properties(key, (*fragment)["properties"]); !checked) return checked;
  for (const auto& [name, schema] : (*fragment)["properties"].items()) {
    if (host_properties.contains(name))
      return std::unexpected(bad_declaration(fmt::format("{}.{}: this field is reserved by the host", key, name)));
    host_properties[name] = schema;
  }
  return {};
}

/// Rejects nullable fields. The API server does not evaluate CEL rules on null, so the host could not keep such a field
/// of a claim's spec immutable.
Result<void> check_not_nullable(const std::string& path, const json& schema) {
  if (!schema.is_object()) return {};
  if (schema.contains("nullable") && schema["nullable"] != false)
    return std::unexpected(bad_declaration(
        path +
        ": nullable is not allowed in a claim's spec, because a null field could be changed later; leave the field "
        "out instead"));
  if (schema.contains("properties") && schema["properties"].is_object()) {
    for (const auto& [name, property] : schema["properties"].items())
      if (auto checked = check_not_nullable(path + "." + name, property); !checked) return checked;
  }
  if (schema.contains("items"))
    if (auto checked = check_not_nullable(path + "[]", schema["items"]); !checked) return checked;
  if (!schema.contains("additionalProperties")) return {};
  return check_not_nullable(path + ".*", schema["additionalProperties"]);
}

/// Returns the schema of the field at `path`, or of the schemaless object that contains it, or else null.
const json* schema_at(const json& root, std::string_view path) {
  const json* at = &root;
  for (;;) {
    const auto dot = path.find('.');
    const auto properties = at->find("properties");
    if (properties == at->end()) {
      const bool open = at->contains("additionalProperties") || at->contains("x-kubernetes-preserve-unknown-fields");
      return open ? at : nullptr;
    }
    const auto next = properties->find(std::string(path.substr(0, dot)));
    if (next == properties->end()) return nullptr;
    at = &*next;
    if (dot == std::string_view::npos) return at;
    path.remove_prefix(dot + 1);
  }
}

json object_of(const json& spec, const json& status) {
  return {{"properties", {{"spec", {{"properties", spec}}}, {"status", {{"properties", status}}}}}};
}

Result<void> check_scale_path(const char* key, const std::string& path, const char* part, const json& root) {
  if (!kube::is_dotted_path(path) || !path.starts_with(part))
    return std::unexpected(bad_declaration(fmt::format("{}: \"{}\" is no path that begins with {}", key, path, part)));
  const json* schema = schema_at(root, path);
  if (schema == nullptr || schema->value("type", json()) != "integer")
    return std::unexpected(bad_declaration(fmt::format("{}: \"{}\" is no integer of the schema", key, path)));
  return {};
}

Result<void> check_field_type(const char* what, const std::string& name, const json& properties, const char* of,
                              const char* type) {
  const auto found = properties.find(name);
  if (found != properties.end() && found->value("type", json()) == type) return {};
  return std::unexpected(bad_declaration(fmt::format("{}: \"{}\" is no {} of {}", what, name, type, of)));
}

Result<void> check_phase(const char* what, const std::string& phase, const json& schema) {
  if (phase.empty() || !schema.contains("enum")) return {};
  const auto& allowed = schema["enum"];
  if (std::ranges::contains(allowed, json(phase))) return {};
  return std::unexpected(
      bad_declaration(fmt::format("{}: \"{}\" is none of the phases in status_schema", what, phase)));
}

Result<void> check_wait_fields(const WaitDeclaration& wait, const json& spec, const json& status,
                               const json& claim_spec) {
  if (wait.open_phase.empty()) return {};
  if (auto checked = check_field_type("wait", "phase", status, "status_schema", "string"); !checked) return checked;
  if (auto checked = check_phase("wait.open_phase", wait.open_phase, status["phase"]); !checked) return checked;
  if (auto checked = check_phase("wait.failed_phase", wait.failed_phase, status["phase"]); !checked) return checked;
  if (wait.rounds_field.empty()) return {};
  if (auto checked = check_field_type("wait.rounds_field", wait.rounds_field, spec, "spec_schema", "boolean"); !checked)
    return checked;
  if (auto checked = check_field_type("wait.round_field", wait.round_field, claim_spec, "claim_spec_schema", "integer");
      !checked)
    return checked;
  return check_field_type("wait.served_round_field", wait.served_round_field, status, "status_schema", "integer");
}

Result<void> check_scale(const ScalePaths& scale, const json& root) {
  if (scale.spec.empty() && scale.status.empty()) return {};
  if (auto checked = check_scale_path("scale_spec_path", scale.spec, "spec.", root); !checked) return checked;
  return check_scale_path("scale_status_path", scale.status, "status.", root);
}

/// merge_fragment() must have accepted the schema.
Result<void> check_own_claim_spec(const KindDeclaration& kind) {
  const auto own = kube::parse_object(kind.claim_spec_schema.empty() ? "{}" : kind.claim_spec_schema, max_schema);
  if (own)
    if (auto checked = check_not_nullable("claim_spec_schema", *own); !checked) return checked;
  const json fields = own ? own->value("properties", json::object()) : json::object();
  // No kind has both fields: the identity_field is only for kinds that grant claims, and the participant_field for
  // kinds that count them.
  if (!kind.identity_field.empty())
    return check_field_type("identity_field", kind.identity_field, fields, "claim_spec_schema", "string");
  if (kind.participant_field.empty()) return {};
  return check_field_type("participant_field", kind.participant_field, fields, "claim_spec_schema", "string");
}

Result<void> check_claim_fields(const KindDeclaration& kind, const json& root) {
  for (std::size_t i = 0; i < kind.claim_fields.size(); ++i) {
    const auto& path = kind.claim_fields[i].path;
    if (!kube::is_dotted_path(path) || schema_at(root, path) == nullptr)
      return std::unexpected(bad_declaration(
          fmt::format("claim_fields[{}].path: the schema of {} has no field \"{}\"", i, kind.claim.kind, path)));
  }
  return {};
}

/// A reset command of kondctl writes the current time into the `since_field`, from which the primitive then counts.
/// With a flag, it resets only one key, by an element of a list in the spec. This function checks that the flag sets a
/// string in the elements of a list, and that these elements also have the `since_field`.
Result<void> check_reset_flag(const KindDeclaration& kind, const CommandDeclaration& command, const json& root) {
  constexpr std::string_view in_element = "[].";
  constexpr std::uint32_t first_minor = 4;
  const auto is_in_list = [](const FlagDeclaration& flag) { return flag.path.contains("[]"); };
  // A plugin with such a flag must require minor 4, because an older host would ignore the flag and reset everything.
  if (kind.min_host_minor < first_minor) {
    if (std::ranges::none_of(command.flags, is_in_list)) return {};
    return std::unexpected(bad_declaration("a flag of a reset needs minor version 4 of the ABI"));
  }
  if (command.flags.empty()) return {};
  if (command.flags.size() > 1) return std::unexpected(bad_declaration("a reset has at most one flag"));
  const FlagDeclaration& flag = command.flags.front();
  const auto at = flag.path.find(in_element);
  const bool may_fit = at != std::string::npos && flag.type == ValueType::string && flag.path.starts_with("spec.");
  const json* list = may_fit ? schema_at(root, flag.path.substr(0, at)) : nullptr;
  if (list == nullptr || !list->contains("items") || !(*list)["items"].contains("properties"))
    return std::unexpected(
        bad_declaration("flags[0]: the flag of a reset is a string in the elements of a list of spec_schema, such as "
                        "spec.resets[].key"));
  const json& fields = (*list)["items"]["properties"];
  const std::string key = flag.path.substr(at + in_element.size());
  if (key == kind.since_field)
    return std::unexpected(
        bad_declaration(fmt::format("flags[0].path: \"{}\" is the since_field, which the host sets", key)));
  if (auto checked = check_field_type("flags[0].path", key, fields, "the list's elements", "string"); !checked)
    return checked;
  return check_field_type("since_field", kind.since_field, fields, "the list's elements", "string");
}

}  // namespace

Error bad_declaration(std::string detail) {
  return Error{Errc::plugin_incompatible, std::move(detail)};
}

Result<void> check_kind_schemas(const KindDeclaration& kind) {
  const bool has_claims = kind.mode != Mode::observed;
  json spec = primitive_spec_properties(kind);
  json status = primitive_status_properties(kind);
  json claim_spec = has_claims ? claim_spec_properties(kind) : json::object();
  json claim_status = has_claims ? claim_status_properties(kind) : json::object();
  if (auto checked = merge_fragment("spec_schema", kind.spec_schema, spec); !checked) return checked;
  if (auto checked = merge_fragment("status_schema", kind.status_schema, status); !checked) return checked;
  if (auto checked = check_scale(kind.scale, object_of(spec, status)); !checked) return checked;
  for (const CommandDeclaration& command : kind.commands) {
    // check_kind_declaration() refuses a reset command without a since_field later.
    if (command.action != Action::reset || kind.since_field.empty()) continue;
    if (const auto checked = check_reset_flag(kind, command, object_of(spec, status)); !checked)
      return std::unexpected(prefixed(fmt::format("command \"{}\": ", command.verb), checked.error()));
  }
  if (!has_claims) {
    if (auto checked = check_wait_fields(kind.wait, spec, status, {}); !checked) return checked;
    const bool has_no_claim_schema = kind.claim_spec_schema.empty() && kind.claim_status_schema.empty();
    if (has_no_claim_schema) return {};
    return std::unexpected(bad_declaration("claim_spec_schema: a kind without claims has no schema for them"));
  }
  if (auto checked = merge_fragment("claim_spec_schema", kind.claim_spec_schema, claim_spec); !checked) return checked;
  if (auto checked = merge_fragment("claim_status_schema", kind.claim_status_schema, claim_status); !checked)
    return checked;
  if (auto checked = check_wait_fields(kind.wait, spec, status, claim_spec); !checked) return checked;
  if (auto checked = check_own_claim_spec(kind); !checked) return checked;
  return check_claim_fields(kind, object_of(claim_spec, claim_status));
}

}  // namespace konductor::core
