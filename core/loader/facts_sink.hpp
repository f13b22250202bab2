#pragma once

#include "core/model/facts.hpp"
#include "kube/values/error.hpp"

#include <konductor/plugin.h>

namespace konductor::core {

/// Returns a kind's extension KONDUCTOR_FACTS, or null. The caller must have validated the list of extensions.
const konductor_facts* facts_extension(const konductor_kind& kind);

/// Calls a plugin's `describe`, and validates the facts that it states. The Error is Errc::invalid if the plugin does
/// not understand the primitive, and Errc::plugin_incompatible if it breaks the contract. Its message lacks a subject.
Result<Facts> collect_facts(konductor_describe describe, const konductor_question& question);

}  // namespace konductor::core
