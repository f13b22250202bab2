#include "core/loader/dependency_check.hpp"

#include "kube/values/json_path.hpp"
#include "kube/values/names.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/text.hpp"

namespace konductor::core {
namespace {

std::optional<std::string> find_type_problem(const Dependency& dependency) {
  if (dependency.plural.empty() == dependency.kind.empty())
    return "it must name a type of objects either by kind or by plural";
  const bool any_version = !dependency.kind.empty() && dependency.version.empty();
  if (dependency.kind.empty() && !kube::is_dns_label(dependency.plural))
    return kube::quoted(dependency.plural) + " is not a valid resource type";
  if (!any_version && !kube::is_dns_label(dependency.version))
    return kube::quoted(dependency.version) + " is not a valid API version";
  if (!dependency.group.empty() && !kube::is_dns_name(dependency.group))
    return kube::quoted(dependency.group) + " is not a valid API group";
  return std::nullopt;
}

std::optional<std::string> find_selection_problem(const Dependency& dependency) {
  if (!dependency.ns.empty() && !kube::is_dns_label(dependency.ns))
    return kube::quoted(dependency.ns) + " cannot be the name of a namespace";
  if (!dependency.owner.empty()) {
    const auto slash = dependency.owner.find('/');
    if (slash == std::string::npos || !kube::is_dns_subdomain(dependency.owner.substr(slash + 1)))
      return kube::quoted(dependency.owner) + " cannot be an owner: names have lower-case letters, digits, '-' and '.'";
    if (dependency.object_name.empty() && dependency.label_selector.empty()) return std::nullopt;
    return "it has an owner, and also a name or a selector";
  }
  if (dependency.object_name.empty() == dependency.label_selector.empty())
    return "it must have either the name of an object or a label selector";
  if (dependency.object_name.empty() || kube::is_dns_subdomain(dependency.object_name)) return std::nullopt;
  return kube::quoted(dependency.object_name) +
         " cannot be the name of an object: names have lower-case letters, digits, '-' and '.', and begin and end with "
         "a letter or a digit";
}

std::optional<std::string> find_field_path_problem(const std::string& path) {
  if (kube::is_dotted_path(path)) return std::nullopt;
  if (path.starts_with('{')) {
    const auto parsed = kube::JsonPath::parse(path);
    if (parsed) return std::nullopt;
    return parsed.error().detail;
  }
  return kube::quoted(path) +
         " is not a field path: it can have only letters, digits and dots. Write other names in a JSONPath, as in "
         "{.data['is-ready']}";
}

}  // namespace

std::optional<std::string> find_dependency_problem(const Dependency& dependency) {
  if (auto problem = find_type_problem(dependency)) return problem;
  if (auto problem = find_selection_problem(dependency)) return problem;
  for (const auto& path : dependency.fields)
    if (auto problem = find_field_path_problem(path)) return problem;
  return std::nullopt;
}

}  // namespace konductor::core
