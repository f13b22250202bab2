#pragma once

#include <konductor/plugin.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace konductor::plugin {

constexpr konductor_str str(std::string_view text) noexcept {
  return {text.data(), text.size()};
}
constexpr std::string_view view(konductor_str text) noexcept {
  return text.size == 0 ? std::string_view() : std::string_view(text.data, text.size);
}

/// A view of one claim of the input. Like all of the input, it is valid until decide returns.
class Claim {
 public:
  Claim(const konductor_claim& claim, std::size_t index) noexcept : claim_(&claim), index_(index) {}

  /// The claim's index in the input. The functions of Sink take it to name the claim.
  [[nodiscard]] std::size_t index() const noexcept { return index_; }
  [[nodiscard]] bool waits() const noexcept { return claim_->state == KONDUCTOR_WAITING; }
  [[nodiscard]] bool ended() const noexcept { return claim_->state == KONDUCTOR_ENDED; }
  [[nodiscard]] bool revoking() const noexcept { return claim_->state == KONDUCTOR_REVOKING; }
  /// Granted, revoking, or a state that this plugin does not know yet: that counts as holding.
  [[nodiscard]] bool holds() const noexcept { return !waits() && !ended(); }
  /// If true, the host denies the claim unless this decision grants it. So it should not block other claims.
  [[nodiscard]] bool no_wait() const noexcept { return claim_->no_wait != 0; }

  [[nodiscard]] std::string_view uid() const noexcept { return view(claim_->uid); }
  [[nodiscard]] std::string_view key() const noexcept { return view(claim_->key); }
  [[nodiscard]] std::string_view namespace_name() const noexcept { return key().substr(0, key().find('/')); }
  [[nodiscard]] std::string_view holder() const noexcept { return view(claim_->holder); }
  [[nodiscard]] std::int64_t units() const noexcept { return claim_->units; }
  [[nodiscard]] std::int64_t priority() const noexcept { return claim_->priority; }
  [[nodiscard]] std::int64_t created() const noexcept { return claim_->created; }
  /// False for a holder whose object the host lacks. Its fields are absent, so it may have asked for anything.
  [[nodiscard]] bool is_known() const noexcept { return claim_->created != 0; }
  /// The holder's report: "Succeeded" or "Failed" with KONDUCTOR_HOLDERS_REPORT, "Unused" with KONDUCTOR_HEARS_UNUSED.
  [[nodiscard]] std::string_view outcome() const noexcept { return view(claim_->outcome); }
  /// Identifies the claim's participant. Two claims with the same participant are a retry. Empty if the kind has no
  /// participant field, or if the host is too old.
  [[nodiscard]] std::string_view participant() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, participant) + sizeof(konductor_str);
    return claim_->struct_size < end ? std::string_view() : view(claim_->participant);
  }

  /// When it was granted; 0 while it waits, or where the host is too old to say.
  [[nodiscard]] std::int64_t granted_at() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, granted_at) + sizeof(std::int64_t);
    return claim_->struct_size < end ? 0 : claim_->granted_at;
  }
  /// If this holder hands over: the name of the claim to follow it, or "*" for the next in line. Otherwise empty.
  [[nodiscard]] std::string_view successor() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, successor) + sizeof(konductor_str);
    return claim_->struct_size < end ? std::string_view() : view(claim_->successor);
  }
  /// The newest token that the primitive gave to the claim's namespace. If namespaces take turns, the one with the
  /// lowest is next. 0 if it got none, or only long ago, or if the host is older than this member.
  [[nodiscard]] std::int64_t last_served() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, last_served) + sizeof(std::int64_t);
    return claim_->struct_size < end ? 0 : claim_->last_served;
  }

  /// The value that the claim was granted with. Empty if it waits, or if the value is not known.
  [[nodiscard]] std::string_view given() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, given) + sizeof(konductor_str);
    return claim_->struct_size < end ? std::string_view() : view(claim_->given);
  }
  /// The reason that the status of a waiting claim shows. Empty if it shows none yet.
  [[nodiscard]] std::string_view reason() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, reason) + sizeof(konductor_str);
    return claim_->struct_size < end ? std::string_view() : view(claim_->reason);
  }

  // The age and state of the work behind the claim, for kinds with KONDUCTOR_ORDERS_WORK: see abi/input.h.
  [[nodiscard]] std::int64_t work_created() const noexcept {
    return has_work() && claim_->work_created != 0 ? claim_->work_created : created();
  }
  [[nodiscard]] std::int64_t work_sequence() const noexcept { return has_work() ? claim_->work_sequence : 0; }
  [[nodiscard]] bool is_announced() const noexcept { return has_work() && claim_->is_announced != 0; }
  [[nodiscard]] bool is_overtaken() const noexcept { return has_work() && claim_->is_overtaken != 0; }

  /// If true, the work cannot be stopped, so it would ignore a revocation.
  [[nodiscard]] bool is_irrevocable() const noexcept {
    constexpr std::size_t end = offsetof(konductor_claim, is_irrevocable) + sizeof(std::int32_t);
    return claim_->struct_size >= end && claim_->is_irrevocable != 0;
  }

  /// Returns the declared claim field with this index. Empty if the object lacks the field or has another type there.
  [[nodiscard]] std::optional<std::string_view> string(std::size_t field) const noexcept {
    const konductor_value* value = typed(field, KONDUCTOR_STRING);
    return value == nullptr ? std::nullopt : std::optional(view(value->string));
  }
  [[nodiscard]] std::optional<std::int64_t> integer(std::size_t field) const noexcept {
    return number(field, KONDUCTOR_INTEGER);
  }
  [[nodiscard]] std::optional<bool> boolean(std::size_t field) const noexcept {
    const auto value = number(field, KONDUCTOR_BOOLEAN);
    return value ? std::optional(*value != 0) : std::nullopt;
  }
  /// In microseconds.
  [[nodiscard]] std::optional<std::int64_t> duration(std::size_t field) const noexcept {
    return number(field, KONDUCTOR_DURATION);
  }

  [[nodiscard]] const konductor_claim& raw() const noexcept { return *claim_; }

 private:
  [[nodiscard]] bool has_work() const noexcept {
    return claim_->struct_size >= offsetof(konductor_claim, is_overtaken) + sizeof(std::int32_t);
  }
  [[nodiscard]] const konductor_value* typed(std::size_t field, konductor_value_type type) const noexcept {
    if (field >= claim_->field_count) return nullptr;
    const konductor_value& value = claim_->fields[field];
    return value.present != 0 && value.type == type ? &value : nullptr;
  }
  [[nodiscard]] std::optional<std::int64_t> number(std::size_t field, konductor_value_type type) const noexcept {
    const konductor_value* value = typed(field, type);
    return value == nullptr ? std::nullopt : std::optional(value->integer);
  }

  const konductor_claim* claim_;
  std::size_t index_;
};

}  // namespace konductor::plugin
