#pragma once

#include "core/model/closing.hpp"
#include "kondctl/protocol/acquire/claim_context.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace konductor::kondctl {

/// Finds out when the primitive of a grant closes. The operator writes that time into the primitive's status together
/// with the record of the grant, so a GET after the grant always shows it. A recent GET before the grant saves that
/// request, if the status was up to date.
class ClosingLookup {
 public:
  enum class State {
    pending,  // a GET is under way
    known,    // see closes_at()
    changed,  // since the grant, the primitive has closed, has got another spec, or was deleted
    unknown   // see error()
  };

  void begin(const ClaimContext& context);  // call this for each new claim
  /// Sends a GET now, unless the last one is still good. Call this if the grant is about to come.
  void prepare(const ClaimContext& context);
  /// Call this when the claim is granted, and again after each response while the result is `pending`.
  [[nodiscard]] State on_grant(const ClaimContext& context);
  void clear() { slot_.clear(); }

  /// Returns false if the response belongs to another request.
  bool on_response(const ResponseReceived& event, ClaimContext& context);
  void send_due(ClaimContext& context);
  [[nodiscard]] std::optional<MonoTime> due() const { return slot_.due(); }

  [[nodiscard]] std::optional<kube::WallTime> closes_at() const {
    return open_ && !error_ ? open_->closes_at() : std::nullopt;
  }
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }

 private:
  void read(const nlohmann::json& primitive, const core::KindDeclaration& kind, MonoTime at);
  [[nodiscard]] bool is_still_good(Now now) const;

  RequestSlot slot_;
  std::optional<core::Closing> open_;  // absent unless the last GET showed the primitive as open for its present spec
  std::optional<MonoTime> read_at_;
  std::optional<Error> error_;
  bool is_after_grant_ = false;  // the last GET was planned after this claim's grant
  int changes_ = 0;              // how often on_grant() has returned `changed`
};

}  // namespace konductor::kondctl
