#pragma once

#include "core/model/kind.hpp"

#include <span>
#include <string>
#include <vector>

/// The table of all labels, annotations and scheduling gates that Konductor knows on Jobs and Pods. `kondctl explain`
/// prints it, and the manual's reference is made from that. Admission policies use it to warn about misspelled keys.
namespace konductor::jobs {

struct KeyRow {                                                    // keys that have the same meaning
  enum class Form { label, scheduling_gate, annotation, output };  // users write all but an `output`
  enum class On { job, pod, both };                                // the workloads that can have the key

  Form form = Form::annotation;
  On on = On::both;
  std::vector<std::string> keys;  // such as "sync.konductor.io/timeout"
  std::string value;              // the syntax for users, such as "DURATION" or "Fail|Wait"; empty: they write no value
  std::string meaning;            // the help text
};

/// Returns the rows that the plugins of these kinds add, then the rows that exist without any plugin.
[[nodiscard]] std::vector<KeyRow> key_table(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
