#pragma once

#include "kube/values/label_selector.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// Admission policies that give new Pods a scheduling gate. They act only while `konductor pods` is installed, and
/// never in kube-system or in the namespace of Konductor.
namespace konductor::jobs {

struct Gating {
  struct Exemption {   // a selected Pod that gets no gate
    std::string name;  // of the match condition that excludes such Pods
    std::string test;  // CEL: the Pod is exempt
    std::string why;   // a sentence for the Pod's author
  };

  std::string name;     // of all objects
  std::string subject;  // for warnings: "this Pod does not wait for SUBJECT"
  kube::LabelSelector pods;
  kube::LabelSelector namespaces = {};
  std::string gate;                        // CEL: the name of the gate
  std::string annotation = {};             // CEL: the value of an annotation with the gate's name; empty: none
  std::vector<Exemption> exemptions = {};  // besides Pods with a nodeName, which cannot have a gate
};

/// Returns a MutatingAdmissionPolicy and its "twin", each followed by its binding. The twin is a validating policy that
/// warns of each selected Pod without the gate. It also works if the API of mutating policies is turned off.
std::vector<nlohmann::json> gating_policies(Gating gating);

}  // namespace konductor::jobs
