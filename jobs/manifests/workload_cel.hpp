#pragma once

#include "jobs/workloads/workload_type.hpp"

#include <span>
#include <string>

/// Translates parts of a WorkloadType into CEL. In this directory, a comment that begins with "CEL:" describes a CEL
/// expression. `object`, `labels` and `annotations` are CEL expressions. Names and values of the type appear only in
/// string literals, so a field may be called `in` or `namespace`.
namespace konductor::jobs {

std::string cel_value(const FieldValue& value);  // a literal

/// CEL: the field at this dotted path has the value. A field that is null counts as absent.
std::string cel_has_value(const std::string& object, const std::string& path, const FieldValue& value);

/// CEL: the object creates no Pod, because it is held or cancelled.
std::string cel_is_idle(const std::string& object, const WorkloadType::Hold& hold);

/// CEL: a controller owns the object of the request.
inline constexpr const char* cel_has_controller =
    "dyn(object).metadata.?ownerReferences.orValue([]).exists(o, o.?controller.orValue(false))";

/// CEL: one of these labels makes a workload wait. Every key of Konductor counts, unless it has another meaning. So a
/// policy needs no list of plugins, and a workload does not start just because its plugin is missing.
std::string cel_asks(const std::string& labels);

/// CEL: cel_asks() of the map at this dotted path. One name in the path may end with "[]", for any element of a list.
std::string cel_asks_at(const std::string& object, const std::string& path);

/// CEL: a list of the maps at a path as in cel_asks_at(). An absent map is empty. A list of more than 500 elements
/// counts as empty, so use this and cel_asks_at() only in policies that merely warn.
std::string cel_maps_at(const std::string& object, const std::string& path);

/// CEL: the object matches at least one of the rules.
std::string cel_matches_any(const std::string& object, std::span<const MatchRule> rules);

/// CEL: the number of Pods that the object runs at once. The count must have a product.
std::string cel_pod_count(const std::string& object, const WorkloadType::Count& count);

/// CEL: these annotations make Kueue wait for `konductor jobs`.
std::string cel_kueue_waits(const std::string& annotations);

/// CEL: the labels of a Job. Kubernetes gives a Job without labels those of its Pod template.
std::string cel_job_labels(const std::string& object);

std::string cel_gates(const std::string& object);  // CEL: the names of the scheduling gates of a Pod or a Pod template

/// CEL: the expression `name` is the name of one of Konductor's scheduling gates.
std::string cel_is_our_gate(const std::string& name);

}  // namespace konductor::jobs
