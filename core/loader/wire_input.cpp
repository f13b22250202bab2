#include "core/loader/wire_input.hpp"

#include <cstddef>
#include <span>
#include <unordered_map>

// The encoding has four parts, in this order: the primitive, its claims, the observed objects, and the sums of
// partitions. Each claim is followed by the values of its claim fields.
namespace konductor::core {
namespace {

// Each transfer_ function writes a struct if `Wire` is a WireWriter, and reads the struct if it is a WireReader. These
// assertions fail if the ABI appends a member, which must then be added to the transfer_ function.
static_assert(offsetof(konductor_input, failures_in_a_row) + sizeof(std::int64_t) == sizeof(konductor_input));
static_assert(offsetof(konductor_claim, reserved) + sizeof(std::int32_t) == sizeof(konductor_claim));
static_assert(offsetof(konductor_observed, changes_at) + sizeof(std::int64_t) == sizeof(konductor_observed));

template <class Wire, class Struct>
void transfer_primitive(Wire& wire, Struct& input) {
  wire.number(input.max_grants);
  wire.text(input.namespace_name);
  wire.text(input.name);
  wire.text(input.uid);
  wire.number(input.generation);
  wire.text(input.spec);
  wire.text(input.state);
  wire.number(input.now);
  wire.number(input.created);
  wire.number(input.left_out_units);
  wire.number(input.left_out_waiting);
  wire.number(input.left_out_from);
  wire.number(input.is_partitioned);
  wire.number(input.failures_in_a_row);
}

template <class Wire, class Struct>
void transfer_partition(Wire& wire, Struct& partition) {
  wire.text(partition.value);
  wire.number(partition.units);
}

template <class Wire, class Struct>
void transfer_claim(Wire& wire, Struct& claim) {
  wire.number(claim.state);
  wire.text(claim.uid);
  wire.text(claim.key);
  wire.text(claim.holder);
  wire.number(claim.units);
  wire.number(claim.priority);
  wire.number(claim.created);
  wire.number(claim.deadline);
  wire.number(claim.token);
  wire.number(claim.no_wait);
  wire.number(claim.pod_state);
  wire.text(claim.controller_kind);
  wire.text(claim.controller_uid);
  wire.number(claim.completion_index);
  wire.text(claim.outcome);
  wire.text(claim.participant);
  wire.number(claim.granted_at);
  wire.text(claim.successor);
  wire.number(claim.last_served);
  wire.text(claim.given);
  wire.text(claim.reason);
  wire.number(claim.work_created);
  wire.number(claim.work_sequence);
  wire.number(claim.is_announced);
  wire.number(claim.is_overtaken);
  wire.number(claim.is_irrevocable);
}

template <class Wire, class Struct>
void transfer_value(Wire& wire, Struct& value) {
  wire.number(value.type);
  wire.number(value.present);
  wire.number(value.integer);
  wire.text(value.string);
}

template <class Wire, class Struct>
void transfer_observed(Wire& wire, Struct& object) {
  wire.number(object.state);
  wire.text(object.need_id);
  wire.text(object.object_name);
  wire.text(object.object_uid);
  wire.text(object.json);
  wire.text(object.message);
  wire.text(object.type_group);
  wire.text(object.type_kind);
  wire.number(object.type_has_status);
  wire.number(object.has_status);
  wire.number(object.availability);
  wire.text(object.availability_message);
  wire.text(object.available_since);
  wire.text(object.phases);
  wire.number(object.changes_at);
}

// Minimum encoded sizes. They keep a corrupt count from causing a large allocation.
constexpr std::size_t min_claim_bytes = 20;
constexpr std::size_t min_value_bytes = 4;
constexpr std::size_t min_observed_bytes = 10;
constexpr std::size_t min_partition_bytes = 2;

// JSON of at least this size is sent only once, if several observed entries share it.
constexpr std::size_t min_shared_bytes = 128;

}  // namespace

void write_input(WireWriter& to, const konductor_input& input) {
  transfer_primitive(to, input);
  to.number(input.claim_count);
  for (const auto* claim : std::span(input.claims, input.claim_count)) {
    transfer_claim(to, *claim);
    to.number(claim->field_count);
    for (const auto& value : std::span(claim->fields, claim->field_count)) transfer_value(to, value);
  }
  to.number(input.observed_count);
  std::unordered_map<const char*, std::size_t> first_with;  // by the address of a JSON string: its first entry
  for (std::size_t i = 0; i < input.observed_count; ++i) {
    konductor_observed object = *input.observed[i];
    // Each entry ends with the number of an earlier entry that has the same JSON, or with 0. Numbers count from 1.
    const std::size_t own_number = i + 1;
    std::size_t first = own_number;
    if (object.json.size >= min_shared_bytes)
      first = first_with.try_emplace(object.json.data, own_number).first->second;
    const bool is_repeated = first < own_number && input.observed[first - 1]->json.size == object.json.size;
    if (is_repeated) object.json = {};
    transfer_observed(to, object);
    to.number(is_repeated ? first : 0);
  }
  to.number(input.partition_count);
  for (const auto& partition : std::span(input.partitions, input.partition_count)) transfer_partition(to, partition);
}

const konductor_input* InputReader::read(WireReader& from) {
  input_.struct_size = sizeof(input_);
  transfer_primitive(from, input_);
  read_claims(from);
  read_observed(from);
  partitions_.resize(from.take_count(min_partition_bytes));
  for (auto& partition : partitions_) transfer_partition(from, partition);
  input_.partitions = partitions_.data();
  input_.partition_count = partitions_.size();
  return from.failed() || from.left() != 0 ? nullptr : &input_;
}

void InputReader::read_claims(WireReader& from) {
  claims_.resize(from.take_count(min_claim_bytes));
  values_.clear();
  for (auto& claim : claims_) {
    claim.struct_size = sizeof(claim);
    transfer_claim(from, claim);
    claim.field_count = from.take_count(min_value_bytes);
    for (std::size_t i = 0; i < claim.field_count && !from.failed(); ++i) transfer_value(from, values_.emplace_back());
  }
  if (from.failed()) return;
  // Set the pointers only now, because `values_` may have been reallocated.
  claim_pointers_.clear();
  const konductor_value* next = values_.data();
  for (auto& claim : claims_) {
    claim.fields = next;
    next += claim.field_count;
    claim_pointers_.push_back(&claim);
  }
  input_.claims = claim_pointers_.data();
  input_.claim_count = claim_pointers_.size();
}

void InputReader::read_observed(WireReader& from) {
  observed_.resize(from.take_count(min_observed_bytes));
  observed_pointers_.clear();
  for (auto& object : observed_) {
    object.struct_size = sizeof(object);
    transfer_observed(from, object);
    std::size_t first = 0;  // the earlier entry that has this JSON, counted from 1; 0: the entry has its own JSON
    from.number(first);
    if (first > observed_pointers_.size()) return from.fail();
    if (first > 0) object.json = observed_[first - 1].json;
    observed_pointers_.push_back(&object);
  }
  input_.observed = observed_pointers_.data();
  input_.observed_count = observed_pointers_.size();
}

}  // namespace konductor::core
