#include "core/loader/dependency_check.hpp"

#include "kube/values/json_path.hpp"
#include "kube/values/names.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/text.hpp"

namespace konductor::core {
namespace {

std::string why_no_type(const Dependency& need) {
  if (need.plural.empty() == need.kind.empty()) return "it must name a type of objects either by kind or by plural";
  const bool any_version = !need.kind.empty() && need.version.empty();
  if (need.kind.empty() && !kube::is_dns_label(need.plural))
    return kube::quoted(need.plural) + " is not a valid resource type";
  if (!any_version && !kube::is_dns_label(need.version))
    return kube::quoted(need.version) + " is not a valid API version";
  if (!need.group.empty() && !kube::is_dns_name(need.group))
    return kube::quoted(need.group) + " is not a valid API group";
  return {};
}

std::string why_no_object(const Dependency& need) {
  if (!need.ns.empty() && !kube::is_dns_label(need.ns))
    return kube::quoted(need.ns) + " cannot be the name of a namespace";
  if (!need.owner.empty()) {
    const auto slash = need.owner.find('/');
    if (slash == std::string::npos || !kube::is_dns_subdomain(need.owner.substr(slash + 1)))
      return kube::quoted(need.owner) + " cannot be an owner: names have lower-case letters, digits, '-' and '.'";
    return need.object_name.empty() && need.label_selector.empty() ? ""
                                                                   : "it has an owner, and also a name or a selector";
  }
  if (need.object_name.empty() == need.label_selector.empty())
    return "it must have either the name of an object or a label selector";
  if (need.object_name.empty() || kube::is_dns_subdomain(need.object_name)) return {};
  return kube::quoted(need.object_name) +
         " cannot be the name of an object: names have lower-case letters, digits, '-' and '.', and begin and end with "
         "a letter or a digit";
}

std::string why_no_field(const std::string& path) {
  if (kube::is_dotted_path(path)) return {};
  if (path.starts_with('{')) {
    const auto parsed = kube::JsonPath::parse(path);
    return parsed ? std::string{} : parsed.error().detail;
  }
  return kube::quoted(path) +
         " is not a field path: it can have only letters, digits and dots. Write other names in a JSONPath, as in "
         "{.data['is-ready']}";
}

}  // namespace

std::string why_malformed(const Dependency& need) {
  if (auto why = why_no_type(need); !why.empty()) return why;
  if (auto why = why_no_object(need); !why.empty()) return why;
  for (const auto& path : need.fields)
    if (auto why = why_no_field(path); !why.empty()) return why;
  return {};
}

}  // namespace konductor::core
