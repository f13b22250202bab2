#include "gate/endpoints.hpp"

#include "gate/observation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

// A wait for a Service takes three decisions: the first requests the condition's objects, the second finds that they
// are Services and requests their EndpointSlices, and the third evaluates them.
namespace konductor::gate {
namespace {

constexpr std::string_view service_label = "kubernetes.io/service-name";
constexpr std::string_view service_name_path = "{.metadata.labels['kubernetes.io/service-name']}";
constexpr std::string_view service_uid_path = "{.metadata.ownerReferences[?(@.kind=='Service')].uid}";
constexpr std::string_view endpoint_conditions_path = "{.endpoints[*].conditions}";

std::string endpoints_id(const std::string& id) {
  return id + ".endpoints";
}

bool is_external_name(const Object& service) {
  return service.text("spec.type") == "ExternalName";
}

/// The API takes an absent `ready` or `serving` for true. With publishNotReadyAddresses `ready` is always true, and
/// only `serving` says whether the Pod is ready.
bool is_ready_endpoint(const nlohmann::json& conditions) {
  const auto is_set_to = [&](const char* name, bool value) {
    return conditions.contains(name) && conditions[name] == value;
  };
  return !is_set_to("ready", false) && !is_set_to("serving", false) && !is_set_to("terminating", true);
}

}  // namespace

bool Endpoints::are_needed(const Condition& wanted, const std::string& id, const plugin::Input& input) {
  if (!wanted.check.may_mean_ready()) return false;
  return std::ranges::any_of(observed_entries(id, input), [&](const konductor_observed* seen) {
    return seen->type_group.size == 0 && plugin::view(seen->type_kind) == "Service" &&
           !is_external_name(Object(*seen, wanted, /*shows_values=*/false));
  });
}

void Endpoints::request_observation(const Condition& wanted, const std::string& id, const plugin::Sink& sink) {
  using plugin::str;
  constexpr konductor_str fields[] = {str(service_name_path), str(service_uid_path), str(endpoint_conditions_path)};
  const std::string slices_id = endpoints_id(id);
  // A slice need not have the labels of its Service. So a selection observes all slices of the namespace.
  const std::string selector = std::string(service_label) + prefixed("=", wanted.name);
  konductor_need need{};
  need.id = str(slices_id);
  need.group = str("discovery.k8s.io");
  need.version = str("v1");
  need.plural = str("endpointslices");
  need.namespace_name = str(wanted.ns);
  need.label_selector = str(selector);
  need.fields = fields;
  need.field_count = std::size(fields);
  sink.need(need);
}

Endpoints::Endpoints(const Condition& wanted, const std::string& id, const plugin::Input& input) {
  if (!wanted.check.may_mean_ready()) return;
  for (const konductor_observed* seen : observed_entries(endpoints_id(id), input)) {
    if (auto finding = find_observation_problem(*seen)) {
      if (finding->outcome == Outcome::unknown)
        finding = after_colon({Outcome::unknown, "its endpoints are not known yet"});
      if_not_ready_ = std::move(*finding);
      return;
    }
    if_not_ready_ = {Outcome::unmet, " has no ready endpoint"};
    // The entry may also stand for a deleted slice, or say that there is no slice.
    if (seen->state != KONDUCTOR_PRESENT) continue;
    const Object slice(*seen, wanted, /*shows_values=*/false);
    if (std::ranges::none_of(slice.list(endpoint_conditions_path), is_ready_endpoint)) continue;
    const auto owners = slice.texts(service_uid_path);
    for (const std::string& name : slice.texts(service_name_path))
      ready_.emplace(name, owners.empty() ? "" : owners[0]);
  }
}

Finding Endpoints::evaluate(const Object& service) const {
  if (is_external_name(service)) return {Outcome::met, " needs no endpoint"};
  // A recreated Service must not count the slices of its predecessor.
  const std::string name(plugin::view(service.seen().object_name));
  const std::string uid(plugin::view(service.seen().object_uid));
  if (ready_.contains({name, uid}) || ready_.contains({name, ""})) return {Outcome::met, " has a ready endpoint"};
  return if_not_ready_;
}

}  // namespace konductor::gate
