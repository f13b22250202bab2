#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/unknown_field.hpp"
#include "operator/primitives/entry.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::engine {

/// Tracks the primitives and claims with a spec field that the plugin does not know, and so would ignore. The field may
/// be a harmless default of a newer CRD. So such an object is only a suspect until the CRD is read again.
class UnknownFields {
 public:
  struct Findings {
    /// Set if no decision may be made, because the primitive, a holder or a counted claim has an unknown field. The
    /// value is the message for users, or empty while the CRD is being read.
    std::optional<std::string> stop;
    std::vector<std::pair<core::KnownClaim*, std::string>> waiting;  // waiting claims with such a field, and a message
  };
  /// How a claim affects its primitive: not at all, by waiting, or by holding or being counted.
  enum class Role { none, waits, counts };

  /// `kind` and `claims` must outlive this object.
  UnknownFields(const core::KindDeclaration& kind, core::ClaimView& claims) : kind_(kind), claims_(claims) {}

  /// Takes the CRDs and the time of their GET. Before the first call, no field is unknown. Returns the primitives whose
  /// findings may have changed.
  std::vector<kube::NamespacedName> on_schemas(core::KindSchemas schemas, kube::MonoTime requested_at);
  /// Returns true if the caller has to read the CRDs again now.
  bool begin_read(kube::MonoTime now);
  /// Parses a claim for the ClaimView, and checks it for unknown fields.
  Result<core::Claim> parse_claim(const nlohmann::json& object, kube::MonoTime now);
  /// Do not call this during a list of the claims, while the ClaimView may still lack some.
  void forget_gone_claims();
  void forget(const kube::NamespacedName& primitive);

  /// Call this before each decision.
  Findings findings_for(Entry& entry, const std::function<Role(const core::Claim&)>& role_of, kube::MonoTime now);
  /// Returns whether the plugin must not see this waiting claim.
  [[nodiscard]] bool hides(const core::Claim& claim) const {
    return suspects_.contains({claim.spec.primitive, claim.metadata.uid});
  }

 private:
  using Id = std::pair<kube::NamespacedName, std::string>;  // the primitive, and a claim's UID or "" for itself
  struct Suspect {
    std::string claim_key;
    std::uint64_t rv = 0;
    kube::MonoTime since;  // when the field was first seen
    std::string field = {};
    std::shared_ptr<const nlohmann::json> spec = {};
  };

  void check(const Id& id, const nlohmann::json& object, Suspect candidate);
  [[nodiscard]] const core::SpecSchemas& schemas_for(const Id& id) const;

  const core::KindDeclaration& kind_;
  core::ClaimView& claims_;
  core::KindSchemas schemas_;
  kube::MonoTime schemas_requested_at_{};
  kube::MonoTime read_begun_{};  // start of the last read, even if it has failed or is in flight
  kube::MonoTime last_suspicion_{};
  std::map<Id, Suspect> suspects_;
  PerPrimitive<std::string> checked_specs_;  // the spec that check() saw last
};

}  // namespace konductor::engine
