#include "core/loader/abi_adapter.hpp"

#include "core/loader/sink.hpp"

#include <fmt/format.h>
#include <memory>
#include <utility>
#include <vector>

namespace konductor::core {
namespace {

static_assert(few_in_partitions == KONDUCTOR_FEW);

konductor_str borrow(std::string_view text) {
  return {text.data(), text.size()};
}

std::int32_t c_bool(bool value) {
  return value ? 1 : 0;
}

konductor_claim_state c_state(ClaimState state) {
  switch (state) {
    case ClaimState::waiting: return KONDUCTOR_WAITING;
    case ClaimState::granted: return KONDUCTOR_GRANTED;
    case ClaimState::revoking: return KONDUCTOR_REVOKING;
    case ClaimState::ended: return KONDUCTOR_ENDED;
  }
  return KONDUCTOR_GRANTED;
}

konductor_pod_state c_pod(PodState state) {
  switch (state) {
    case PodState::none: return KONDUCTOR_POD_NONE;
    case PodState::alive: return KONDUCTOR_POD_ALIVE;
    case PodState::succeeded: return KONDUCTOR_POD_SUCCEEDED;
    case PodState::failed: return KONDUCTOR_POD_FAILED;
    case PodState::gone: return KONDUCTOR_POD_GONE;
    case PodState::unknown: return KONDUCTOR_POD_UNKNOWN;
  }
  return KONDUCTOR_POD_UNKNOWN;
}

/// Plugins for ABI minor 0 do not know the states `malformed` and `deleted`, and get KONDUCTOR_UNSYNCED instead.
konductor_observed_state c_observed(ObservedState state, bool since_minor_1) {
  switch (state) {
    case ObservedState::present: return KONDUCTOR_PRESENT;
    case ObservedState::absent: return KONDUCTOR_ABSENT;
    case ObservedState::unsynced: return KONDUCTOR_UNSYNCED;
    case ObservedState::forbidden: return KONDUCTOR_FORBIDDEN;
    case ObservedState::not_installed: return KONDUCTOR_NOT_INSTALLED;
    case ObservedState::too_many: return KONDUCTOR_TOO_MANY;
    case ObservedState::malformed: return since_minor_1 ? KONDUCTOR_MALFORMED : KONDUCTOR_UNSYNCED;
    case ObservedState::deleted: return since_minor_1 ? KONDUCTOR_DELETED : KONDUCTOR_UNSYNCED;
  }
  return KONDUCTOR_UNSYNCED;
}

konductor_value_type c_type(ValueType type) {
  switch (type) {
    case ValueType::string: return KONDUCTOR_STRING;
    case ValueType::integer: return KONDUCTOR_INTEGER;
    case ValueType::boolean: return KONDUCTOR_BOOLEAN;
    case ValueType::duration: return KONDUCTOR_DURATION;
  }
  return KONDUCTOR_STRING;
}

konductor_claim c_claim(const ClaimFacts& claim) {
  return {.struct_size = sizeof(konductor_claim),
          .state = c_state(claim.state),
          .uid = borrow(claim.uid),
          .key = borrow(claim.key),
          .holder = borrow(claim.holder),
          .units = claim.units,
          .priority = claim.priority,
          .created = claim.created,
          .deadline = claim.deadline,
          .token = claim.token,
          .no_wait = c_bool(claim.no_wait),
          .pod_state = c_pod(claim.pod),
          .controller_kind = borrow(claim.controller_kind),
          .controller_uid = borrow(claim.controller_uid),
          .completion_index = claim.completion_index,
          .outcome = borrow(claim.outcome),
          .fields = nullptr,
          .field_count = 0,
          .participant = borrow(claim.participant),
          .granted_at = claim.granted_at,
          .successor = borrow(claim.successor),
          .last_served = claim.last_served,
          .given = borrow(claim.given),
          .reason = borrow(claim.reason),
          .work_created = claim.work.created,
          .work_sequence = claim.work.sequence,
          .is_announced = c_bool(claim.intent == Intent::announce),
          .is_overtaken = c_bool(claim.is_overtaken),
          .is_irrevocable = c_bool(claim.is_irrevocable),
          .reserved = 0};
}

/// Converts an Observation to the ABI's structs. The result points into the Observation and into reused buffers.
class CInput {
 public:
  explicit CInput(const KindDeclaration& kind) : since_minor_1_(kind.min_host_minor >= 1) {
    for (const auto& field : kind.claim_fields) types_.push_back(c_type(field.type));
  }

  konductor_input fill(const Observation& observation) {
    fill_claims(observation);
    fill_observed(observation);
    partitions_.clear();
    for (const auto& [value, units] : observation.left_out.partitions) partitions_.push_back({borrow(value), units});
    return {.struct_size = sizeof(konductor_input),
            .max_grants = observation.max_grants,
            .namespace_name = borrow(observation.ns),
            .name = borrow(observation.name),
            .uid = borrow(observation.uid),
            .generation = observation.generation,
            .spec = borrow(observation.spec),
            .state = borrow(observation.state),
            .now = observation.now,
            .claims = claim_pointers_.data(),
            .claim_count = claim_pointers_.size(),
            .observed = observed_pointers_.data(),
            .observed_count = observed_pointers_.size(),
            .created = observation.created,
            .left_out_units = observation.left_out.held_units,
            .left_out_waiting = observation.left_out.waiting,
            .left_out_from = observation.left_out.from,
            .is_partitioned = c_bool(observation.left_out.is_partitioned),
            .padding = 0,
            .partitions = partitions_.data(),
            .partition_count = partitions_.size(),
            .failures_in_a_row = observation.failures_in_a_row};
  }

 private:
  void fill_claims(const Observation& observation) {
    const auto count = observation.claims.size();
    claims_.resize(count);
    claim_pointers_.resize(count);
    values_.resize(count * types_.size());
    for (std::size_t i = 0; i < count; ++i) {
      claims_[i] = c_claim(observation.claims[i]);
      claims_[i].fields = values_.data() + i * types_.size();
      claims_[i].field_count = types_.size();
      claim_pointers_[i] = &claims_[i];
      fill_values(observation.claims[i].fields, i * types_.size());
    }
  }

  /// Fills one value for each declared claim field. A field that is missing or has another type is marked absent.
  void fill_values(std::span<const FieldValue> fields, std::size_t first) {
    for (std::size_t f = 0; f < types_.size(); ++f) {
      auto& value = values_[first + f];
      value = {types_[f], /*present=*/0, /*integer=*/0, /*string=*/{nullptr, 0}};
      if (f >= fields.size() || !fields[f].present || c_type(fields[f].type) != types_[f]) continue;
      value.present = 1;
      value.integer = fields[f].integer;
      value.string = borrow(fields[f].text);
    }
  }

  void fill_observed(const Observation& observation) {
    const auto count = observation.observed.size();
    observed_.resize(count);
    observed_pointers_.resize(count);
    for (std::size_t i = 0; i < count; ++i) {
      const auto& object = observation.observed[i];
      observed_[i] = {.struct_size = sizeof(konductor_observed),
                      .state = c_observed(object.state, since_minor_1_),
                      .need_id = borrow(object.dependency_id),
                      .object_name = borrow(object.name),
                      .object_uid = borrow(object.uid),
                      .json = borrow(object.json),
                      .message = borrow(object.message),
                      .type_group = borrow(object.type.group),
                      .type_kind = borrow(object.type.kind),
                      .type_has_status = c_bool(object.type.has_status),
                      .has_status = c_bool(object.has_status),
                      .availability = static_cast<konductor_availability>(object.availability.answer),
                      .padding = 0,
                      .availability_message = borrow(object.availability.message),
                      .available_since = borrow(object.availability.since),
                      .phases = borrow(object.phases),
                      .changes_at = object.changes_at};
      observed_pointers_[i] = &observed_[i];
    }
  }

  bool since_minor_1_;
  std::vector<konductor_value_type> types_;  // of the claim fields that the plugin declares
  std::vector<konductor_claim> claims_;
  std::vector<const konductor_claim*> claim_pointers_;
  std::vector<konductor_value> values_;  // for each claim, one value for each element of `types_`
  std::vector<konductor_observed> observed_;
  std::vector<const konductor_observed*> observed_pointers_;
  std::vector<konductor_partition> partitions_;
};

std::string seconds(kube::Duration duration) {
  const auto tenths = (duration.count() + 50'000) / 100'000;  // microseconds, rounded to tenths of a second
  return fmt::format("{}.{} s", tenths / 10, tenths % 10);
}

class Decider {
 public:
  Decider(DecideCall call, const KindDeclaration& kind, std::string subject)
      : call_(std::move(call)), subject_(std::move(subject)), input_(kind), sink_(kind) {}

  Result<Plan> run(const Observation& observation) {
    sink_.begin(observation);
    const auto input = input_.fill(observation);
    const auto result = call_(input, sink_.c_sink());
    if (!result) return std::unexpected(result.error());
    const auto [code, took] = *result;
    if (took > decide_limit)
      return std::unexpected(Error{Errc::timeout, decision_name(subject_, input) + " " + too_slow(took).detail});
    if (sink_.breach())
      return std::unexpected(
          Error{Errc::plugin_incompatible,
                fmt::format("{} breaks the contract: {}", decision_name(subject_, input), *sink_.breach())});
    const auto& left_out = observation.left_out;
    // A KONDUCTOR_SHOW_* return code is an error if the requested claims were not left out.
    Plan retry;
    const bool lacks_claims = left_out.waiting > 0 || left_out.held_units > 0;
    retry.asks_for_more = code == KONDUCTOR_SHOW_MORE && left_out.waiting > 0 && !left_out.is_partitioned;
    retry.asks_for_all = code == KONDUCTOR_SHOW_ALL && lacks_claims;
    retry.asks_for_partitions = code == KONDUCTOR_SHOW_PARTITIONS && lacks_claims && !left_out.is_partitioned;
    if (retry.asks_for_claims()) return retry;
    if (code != 0) {
      if (auto message = sink_.last_message(); !message.empty())
        return std::unexpected(Error{Errc::invalid, std::move(message)});
      return std::unexpected(
          Error{Errc::invalid, fmt::format("{} cannot understand the spec or the state of {}/{} (code {})", subject_,
                                           observation.ns, observation.name, code)});
    }
    return sink_.take_plan();
  }

 private:
  DecideCall call_;
  std::string subject_;
  CInput input_;
  Sink sink_;
};

}  // namespace

std::function<Result<Plan>(const Observation&)> adapt_decide(konductor_decide decide, const KindDeclaration& kind,
                                                             std::string subject, MonoClock clock) {
  auto call = [decide, now = std::move(clock)](const konductor_input& input, const konductor_sink& sink) {
    const auto started = now();
    const auto code = decide(&input, &sink);
    return Result<DecideReturn>(DecideReturn{code, now() - started});
  };
  return adapt_call(std::move(call), kind, std::move(subject));
}

std::function<Result<Plan>(const Observation&)> adapt_call(DecideCall call, const KindDeclaration& kind,
                                                           std::string subject) {
  auto decider = std::make_shared<Decider>(std::move(call), kind, std::move(subject));
  return [decider](const Observation& observation) { return decider->run(observation); };
}

std::function<Result<Facts>(const FactsInput&)> adapt_describe(DescribeCall call, const KindDeclaration& kind,
                                                               std::string subject) {
  return [describe = std::move(call), prefix = std::move(subject),
          buffers = std::make_shared<CInput>(kind)](const FactsInput& request) -> Result<Facts> {
    const auto input = buffers->fill(request.primitive);
    const konductor_question question{
        sizeof(konductor_question), c_bool(request.has_claims), &input,
        borrow(request.status),     borrow(request.value),      borrow(request.typed_time)};
    auto facts = describe(question);
    if (!facts) return std::unexpected(prefixed(prefix + ": describe ", facts.error()));
    return facts;
  };
}

std::string decision_name(const std::string& subject, const konductor_input& input) {
  const auto copy = [](konductor_str text) { return std::string(std::string_view(text.data, text.size)); };
  if (input.name.size == 0) return subject + ": a decision";
  return fmt::format("{}: a decision on {}/{}", subject, copy(input.namespace_name), copy(input.name));
}

Error too_slow(kube::Duration took) {
  return Error{Errc::timeout, fmt::format("took {}, more than {}", seconds(took), seconds(decide_limit))};
}

}  // namespace konductor::core
