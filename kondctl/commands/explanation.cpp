#include "kondctl/commands/explanation.hpp"

#include "core/manifests/crd.hpp"
#include "kondctl/commands/hints.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sstream>
#include <vector>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;
using nlohmann::json;

constexpr std::size_t line_width = 80;
constexpr std::size_t description_indent = 4;
constexpr const char* no_description = "<no description>";

std::string wrapped(const std::string& text, std::size_t indent) {
  std::istringstream words(kube::visible(text.empty() ? no_description : text));
  std::string out;
  std::string line;
  for (std::string word; words >> word;) {
    if (!line.empty() && indent + line.size() + 1 + word.size() > line_width) {
      out += std::string(indent, ' ') + line + "\n";
      line.clear();
    }
    line += (line.empty() ? "" : " ") + word;
  }
  return out + std::string(indent, ' ') + line + "\n";
}

std::string type_of(const json& schema) {
  const std::string& type = kube::text_at(schema, "type");
  if (type == "array") {
    const json* items = kube::find_field(schema, "items");
    return "[]" + (items == nullptr ? std::string("Object") : type_of(*items));
  }
  if (type != "object") return type.empty() ? "Object" : type;
  const json* values = kube::find_field(schema, "additionalProperties");
  return values == nullptr || !values->is_object() ? "Object" : "map[string]" + type_of(*values);
}

// Returns the schema that has the fields. For a list or a map these are the fields of its elements.
const json* element_of(const json* schema) {
  for (const char* step : {"items", "additionalProperties"}) {
    const json* inner = kube::find_field(*schema, step);
    if (inner != nullptr && inner->is_object()) return element_of(inner);
  }
  return schema;
}

bool is_required(const json& schema, const std::string& name) {
  const json* required = kube::find_field(schema, "required");
  return required != nullptr && required->is_array() && std::ranges::contains(*required, json(name));
}

std::vector<std::string> names_of(const json& schema) {
  std::vector<std::string> names;
  const json* properties = kube::find_field(schema, "properties");
  if (properties == nullptr || !properties->is_object()) return names;
  for (const auto& [name, field] : properties->items()) names.push_back(name);
  return names;
}

std::string fields_of(const json& schema) {
  std::string text;
  for (const std::string& name : names_of(schema)) {
    const json& field = schema["properties"][name];
    // The API server knows the fields of metadata. Our schema has none.
    const bool is_metadata = name == "metadata" && names_of(field).empty();
    const std::string type = is_metadata ? "ObjectMeta" : type_of(field);
    const std::string description = is_metadata ? "Standard object metadata." : kube::text_at(field, "description");
    text += text.empty() ? "FIELDS:\n" : "\n";
    text += fmt::format("  {}\t<{}>", name, type);
    if (is_required(schema, name)) text += " -required-";
    text += "\n" + wrapped(description, description_indent);
  }
  return text;
}

std::string enum_of(const json& schema) {
  const json* values = kube::find_field(schema, "enum");
  if (values == nullptr || !values->is_array()) return {};
  std::string text = "ENUM:\n";
  for (const json& value : *values)
    text += "    " + (value.is_string() ? value.get<std::string>() : value.dump()) + "\n";
  return text + "\n";
}

struct KindSchema {
  std::string kind;
  std::string group;
  json schema;
};

bool is_named(const core::Names& names, const std::string& word) {
  return !word.empty() &&
         (word == names.singular || word == names.plural || word == names.short_name || word == names.kind);
}

// Returns the longest API group that follows the first word of "KIND.GROUP.spec.size", or an empty string.
std::string group_in(std::span<const KindDeclaration> kinds, const std::string& path) {
  const std::string rest = path.substr(std::min(path.find('.'), path.size())) + ".";
  std::string group;
  for (const KindDeclaration& kind : kinds)
    if (rest.starts_with("." + kind.group + ".") && kind.group.size() > group.size()) group = kind.group;
  return group;
}

std::string unknown_kind_message(const std::string& word, std::span<const KindDeclaration> kinds,
                                 const std::vector<std::string>& known) {
  if (known.empty()) return fmt::format("there is no kind {}, because no plugin is loaded", kube::quoted(word));
  if (auto error = find_synonym_error(word, kinds)) return std::move(*error);
  return fmt::format("there is no kind {}; there are: {}{}", kube::quoted(word), fmt::join(known, ", "),
                     did_you_mean(word, known));
}

// An empty `group` means any API group.
Result<KindSchema> find_kind(std::span<const KindDeclaration> kinds, const std::string& word,
                             const std::string& group) {
  constexpr const char* schema_path = "openAPIV3Schema";
  std::vector<std::string> known;
  for (const KindDeclaration& kind : kinds) {
    if (!group.empty() && kind.group != group) continue;
    const std::string suffix = kind.yields_name || !group.empty() ? "." + kind.group : "";
    const bool has_claims = !kind.claim.plural.empty();
    for (const bool is_claim : {false, true}) {
      if (is_claim && !has_claims) continue;
      const core::Names& names = is_claim ? kind.claim : kind.names;
      known.push_back(names.singular + suffix);
      if (!is_named(names, word) || (group.empty() && kind.yields_name)) continue;
      const json crd = is_claim ? core::claim_crd(kind) : core::primitive_crd(kind);
      return KindSchema{names.kind, kind.group, crd["spec"]["versions"][0]["schema"][schema_path]};
    }
  }
  return std::unexpected(Error{Errc::bad_config, unknown_kind_message(word, kinds, known)});
}

// `parent` is the field in which `word` was not found; it is empty at the top level.
Error unknown_field_error(const std::string& kind, const std::string& parent, const std::string& word,
                          const std::vector<std::string>& known) {
  const std::string where = parent.empty() ? kind : fmt::format("{} field {}", kind, kube::quoted(parent));
  std::string message = fmt::format("{} has no field {}", where, kube::quoted(word));
  if (!known.empty()) message += fmt::format("; it has: {}{}", fmt::join(known, ", "), did_you_mean(word, known));
  return {Errc::bad_config, message};
}

}  // namespace

std::string wrapped_description(const std::string& text) {
  return wrapped(text, description_indent);
}

Result<std::string> explain(std::span<const KindDeclaration> kinds, const std::string& path) {
  std::istringstream steps(path);
  std::string word;
  std::getline(steps, word, '.');
  const std::string group = group_in(kinds, path);
  if (!group.empty()) steps.ignore(std::ssize(group) + 1);
  auto found = find_kind(kinds, word, group);
  if (!found) return std::unexpected(found.error());
  const json* schema = &found->schema;
  std::string field;
  while (std::getline(steps, word, '.')) {
    // Also accept "list[]", which is how flags name the elements of a list.
    if (word.ends_with("[]")) word.resize(word.size() - 2);
    const json& fields = *element_of(schema);
    const std::vector<std::string> names = names_of(fields);
    if (!std::ranges::contains(names, word))
      return std::unexpected(unknown_field_error(found->kind, field, word, names));
    schema = &fields["properties"][word];
    field = word;
  }
  std::string text =
      fmt::format("GROUP:      {}\nKIND:       {}\nVERSION:    {}\n\n", found->group, found->kind, core::api_version);
  if (!field.empty()) text += fmt::format("FIELD: {} <{}>\n\n", field, type_of(*schema));
  text += enum_of(*schema) + "DESCRIPTION:\n" + wrapped_description(kube::text_at(*schema, "description"));
  const std::string fields = fields_of(*element_of(schema));
  if (!fields.empty()) text += "\n" + fields;
  return text;
}

}  // namespace konductor::kondctl
