#include "kube/values/resource.hpp"

#include "kube/values/request.hpp"

namespace konductor::kube {

std::string to_string(const NamespacedName& name) {
  return name.ns.empty() ? name.name : name.ns + '/' + name.name;
}

std::string path_of(const Resource& resource, std::string_view ns, std::string_view name,
                    std::string_view subresource) {
  std::string path = resource.group.empty() ? "/api" : "/apis/" + percent_encode(resource.group);
  path += '/' + percent_encode(resource.version);
  if (!ns.empty()) path += "/namespaces/" + percent_encode(ns);
  path += '/' + percent_encode(resource.plural);
  if (!name.empty()) path += '/' + percent_encode(name);
  if (!subresource.empty()) path += '/' + percent_encode(subresource);
  return path;
}

std::string to_string(const Resource& resource) {
  return resource.group.empty() ? resource.plural : resource.plural + '.' + resource.group;
}

}  // namespace konductor::kube
