#pragma once

#include "core/model/facts.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace konductor::core {

/// A request to a child begins with its task and the index of a kind.
enum class ChildTask : std::uint8_t { decide, describe };

/// Encodes the result of collect_facts(), as the child's response to ChildTask::describe.
std::string write_facts(const Result<Facts>& facts);
/// Decodes that response. Malformed bytes, or a claim index from `claim_count` on, are Errc::plugin_incompatible.
Result<Facts> read_facts(std::string_view bytes, std::size_t claim_count);

}  // namespace konductor::core
