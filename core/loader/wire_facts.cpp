#include "core/loader/wire_facts.hpp"

#include "core/loader/wire.hpp"

#include <algorithm>

namespace konductor::core {
namespace {

/// The first number of a response. `stated` is followed by the facts, and the other tags by an error message.
enum class FactsTag : std::uint8_t { stated, not_understood, breach };

struct FactsWriter : WireWriter {
  void string(const std::string& value) { text({value.data(), value.size()}); }
  void count(const auto& list) { number(list.size()); }
};

struct FactsReader : WireReader {
  using WireReader::WireReader;
  void string(std::string& value) {
    konductor_str found{};
    text(found);
    if (found.data != nullptr) value.assign(found.data, found.size);
  }
  void count(auto& list) { list.resize(take_count(/*bytes_each=*/1)); }
};

void transfer_facts(auto& wire, auto& facts) {
  wire.number(facts.usage.is_stated);
  wire.number(facts.usage.limit);
  wire.number(facts.usage.used);
  wire.string(facts.usage.summary);
  wire.number(facts.availability.answer);
  wire.string(facts.availability.message);
  wire.string(facts.availability.since);
  wire.number(facts.changes_at);
  wire.count(facts.blocked);
  for (auto& blockers : facts.blocked) {
    wire.number(blockers.claim);
    wire.number(blockers.is_cut);
    wire.number(blockers.until);
    wire.count(blockers.behind);
    for (auto& index : blockers.behind) wire.number(index);
  }
  wire.count(facts.dependencies);
  for (auto& dependency : facts.dependencies) {
    wire.number(dependency.progress);
    wire.number(dependency.needs_no_run);
    for (auto* text : {&dependency.group, &dependency.type, &dependency.ns, &dependency.name,
                       &dependency.label_selector, &dependency.owner, &dependency.title, &dependency.message})
      wire.string(*text);
  }
  wire.count(facts.remarks);
  for (auto& remark : facts.remarks) wire.string(remark);
  wire.string(facts.typed_time.time);
  wire.string(facts.typed_time.problem);
}

}  // namespace

std::string write_facts(const Result<Facts>& facts) {
  FactsWriter to;
  if (facts) {
    to.number(FactsTag::stated);
    transfer_facts(to, *facts);
  } else {
    to.number(facts.error().code == Errc::invalid ? FactsTag::not_understood : FactsTag::breach);
    to.string(facts.error().detail);
  }
  return std::string(to.bytes());
}

Result<Facts> read_facts(std::string_view bytes, std::size_t claim_count) {
  FactsReader from(bytes);
  FactsTag tag{};
  Facts facts;
  std::string why;
  from.number(tag);
  if (tag == FactsTag::stated) {
    transfer_facts(from, facts);
  } else {
    from.string(why);
  }
  const auto is_claim = [claim_count](std::size_t index) { return index < claim_count; };
  const auto names_claims = [&](const Blockers& blockers) {
    return is_claim(blockers.claim) && std::ranges::all_of(blockers.behind, is_claim);
  };
  // The host's own code in the child writes the bytes. If they are malformed, the plugin has overwritten memory.
  if (from.failed() || from.left() > 0 || !std::ranges::all_of(facts.blocked, names_claims))
    return std::unexpected(Error{Errc::plugin_incompatible, "has damaged the memory of its process"});
  if (tag == FactsTag::stated) return facts;
  return std::unexpected(
      Error{tag == FactsTag::not_understood ? Errc::invalid : Errc::plugin_incompatible, std::move(why)});
}

}  // namespace konductor::core
