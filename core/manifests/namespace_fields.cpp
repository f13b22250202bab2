#include "core/manifests/namespace_fields.hpp"

#include "core/manifests/schema_parts.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

json selector_schema(const char* description) {
  const auto label = [](const char* what) { return schema::text(what, /*max_length=*/317); };
  auto op = schema::text("operator says how the label must relate to the values.", /*max_length=*/16);
  op["enum"] = {"DoesNotExist", "Exists", "In", "NotIn"};
  auto expression = schema::object(
      "One requirement.",
      {{"key", label("key is the key of the label.")},
       {"operator", std::move(op)},
       {"values", schema::atomic_list("values has the values for In and NotIn.", /*max_items=*/64, label("A value."))}},
      {"key", "operator"});
  expression["x-kubernetes-validations"] =
      json::array({{{"rule", "(self.operator in ['In', 'NotIn']) == (has(self.values) && size(self.values) > 0)"},
                    {"message", "the operators In and NotIn need values, and other operators must have none"}}});
  json labels = {{"type", "object"},
                 {"description", "matchLabels has labels that a namespace must have, with these values."},
                 {"maxProperties", 64},
                 {"additionalProperties", label("The label's value.")}};
  return schema::object(
      description, {{"matchLabels", std::move(labels)},
                    {"matchExpressions",
                     schema::atomic_list("matchExpressions has more requirements. A namespace must meet all of them.",
                                         /*max_items=*/64, std::move(expression))}});
}

std::string allowed_namespaces_description(const KindDeclaration& kind) {
  if (kind.mode == Mode::observed)
    return fmt::format("allowedNamespaces says which other namespaces may see this {}.", kind.names.kind);
  return fmt::format(
      "allowedNamespaces says which other namespaces may see and use this {}. Each {} in another namespace must name "
      "this object's namespace in spec.namespace. If you stop allowing a namespace, its holders keep their grants, but "
      "it gets no new grants.",
      kind.names.kind, kind.claim.kind);
}

}  // namespace

json namespace_field(const KindDeclaration& kind) {
  const auto description = fmt::format(
      "namespace is the namespace of the {}. That object must allow this claim's namespace in its "
      "spec.allowedNamespaces. Default: the claim's own namespace. It cannot be changed.",
      kind.names.kind);
  // Use a CEL rule, because a rule has its own message. With a `pattern`, the error would show the regular expression.
  auto field = schema::text(description.c_str(), /*max_length=*/63);
  field["x-kubernetes-validations"] =
      json::array({{{"rule", "self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')"},
                    {"message",
                     "the name of a namespace has lower-case letters, digits and -, and begins and ends with a letter "
                     "or digit"}}});
  return field;
}

json allowed_namespaces_field(const KindDeclaration& kind) {
  auto from = schema::text(
      "from says which namespaces are allowed. Same allows only the namespace of this object. All allows every "
      "namespace. Selector allows this object's namespace and the namespaces that match selector. Default: Same.",
      /*max_length=*/16);
  from["enum"] = {"All", "Same", "Selector"};
  const std::string description = allowed_namespaces_description(kind);
  auto selector = selector_schema(
      "selector selects namespaces by their labels, if from is Selector. Each namespace has its name in the label "
      "kubernetes.io/metadata.name.");
  auto field = schema::object(description.c_str(), {{"from", std::move(from)}, {"selector", std::move(selector)}});
  field["x-kubernetes-validations"] =
      json::array({{{"rule", "!has(self.from) || self.from != 'Selector' || has(self.selector)"},
                    {"message", "from: Selector needs a selector"}},
                   {{"rule", "!has(self.selector) || (has(self.from) && self.from == 'Selector')"},
                    {"message", "a selector needs from: Selector; add that, or remove the selector"}}});
  return field;
}

}  // namespace konductor::core
