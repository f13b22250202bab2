#pragma once

#include "core/model/facts.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace konductor::core {

/// A message to a child begins with this, and with the index of a kind.
enum class ChildTask : std::uint8_t { decide, describe };

/// A child answers with the result of collect_facts().
std::string write_facts(const Result<Facts>& facts);
/// Returns Errc::plugin_incompatible also if write_facts() cannot have written these bytes for so many claims.
Result<Facts> read_facts(std::string_view bytes, std::size_t claim_count);

}  // namespace konductor::core
