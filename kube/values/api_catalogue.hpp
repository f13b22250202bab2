#pragma once

#include "kube/values/error.hpp"
#include "kube/values/request.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace konductor::kube {

/// One type of objects that an API server serves, in one version.
struct ServedType {
  Resource resource;
  std::string kind;
  bool namespaced = false;
  bool watchable = false;   // supports list and watch
  bool has_status = false;  // has the subresource status
};

/// A type as users name it: "Job", "jobs", "job" or "deploy", in any letter case. As in kubectl it may also be
/// "certificates.cert-manager.io" or "deployments.v1.apps".
struct TypeName {
  std::string group;
  std::string version;  // if given, an empty group is the core group; otherwise it is any group
  std::string name;
};

/// Resolves type names by API discovery, like client-go's RESTMapper. A name without a group is looked up first in
/// Konductor's group, then in the groups of Kubernetes, which have no dot or end in ".k8s.io". Any other group is
/// chosen only if it alone has that name.
class ApiCatalogue {
 public:
  /// Requests the aggregated discovery of Kubernetes 1.30 and later. Every authenticated user may read it.
  static std::vector<Request> requests();

  /// `documents` are the parsed responses to requests(). find() prefers the types of `own_group`.
  static Result<ApiCatalogue> parse(const std::vector<nlohmann::json>& documents, std::string_view own_group);

  /// Returns the version that the server prefers, unless `name` has one. If there is no such type, the error is
  /// Errc::not_installed, and its detail says in which versions the server has the type.
  [[nodiscard]] Result<ServedType> find(const TypeName& name) const;

 private:
  struct Entry {
    ServedType type;
    int rank = 0;  // 0: Konductor's own group, 1: a group of Kubernetes, 2: any other group
  };
  void add_group(const nlohmann::json& group, std::string_view own_group);

  /// Keys are all names of a type, in lower case. Each list begins with the lowest rank.
  std::unordered_map<std::string, std::vector<Entry>> types_;
};

}  // namespace konductor::kube
