#pragma once

#include "core/model/kind.hpp"

#include <span>
#include <string>
#include <vector>

/// The table of all labels, annotations and scheduling gates of workloads. `kondctl explain` prints it, the reference
/// is made from that output, and the hint policies know its keys.
namespace konductor::jobs {

/// One row of the table: keys that have the same meaning.
struct KeyRow {
  enum class Form { label, scheduling_gate, annotation, output };  // Konductor writes an output
  enum class On { job, pod, both };

  Form form = Form::annotation;
  On on = On::both;
  std::vector<std::string> keys;
  std::string value;  // as in a synopsis; empty: users write none
  std::string meaning;
};

/// Returns the rows for these kinds, and the rows that apply to all kinds.
[[nodiscard]] std::vector<KeyRow> key_table(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
