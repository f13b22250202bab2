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

/// Knows the primitives and claims that use a field which the loaded plugin lacks. A new CRD gives its defaults to all
/// objects before the operator has read it. So an object is only a suspect until the CRD was read after it.
class UnknownFields {
 public:
  struct Findings {
    /// Set if no decision may be made: the primitive has such a field, or a claim that holds or is counted.
    /// It is the message, or empty while the CRD is being read.
    std::optional<std::string> stop;
    std::vector<std::pair<core::KnownClaim*, std::string>> waiting;  // claims that have such a field, with the message
  };
  /// What a claim is to its primitive.
  enum class Role { none, waits, counts };

  /// `kind` and `claims` must outlive this object.
  UnknownFields(const core::KindDeclaration& kind, core::ClaimView& claims) : kind_(kind), claims_(claims) {}

  /// Takes the CRDs, which were asked for at `asked`. Before the first call all fields pass. Returns the primitives
  /// whose findings may have changed.
  std::vector<kube::NamespacedName> on_schemas(core::KindSchemas schemas, kube::MonoTime asked);
  /// Returns true if the caller has to read the CRDs again now.
  bool begin_read(kube::MonoTime now);
  /// Parses a claim for the view, and notes its fields.
  Result<core::Claim> parse_claim(const nlohmann::json& object, kube::MonoTime now);
  /// Do not call this while a list has claims that the view still lacks.
  void forget_gone_claims();
  void forget(const kube::NamespacedName& primitive);

  /// Call this before each decision.
  Findings look_at(Entry& entry, const std::function<Role(const core::Claim&)>& role_of, kube::MonoTime now);
  /// Returns whether the plugin must not see this waiting claim.
  [[nodiscard]] bool hides(const core::Claim& claim) const {
    return suspects_.contains({claim.spec.primitive, claim.metadata.uid});
  }

 private:
  using Id = std::pair<kube::NamespacedName, std::string>;  // the primitive, and a claim's UID or nothing
  struct Suspect {
    std::string claim_key;
    std::uint64_t rv = 0;
    kube::MonoTime since;
    std::string field = {};
    std::shared_ptr<const nlohmann::json> spec = {};
  };

  void check(const Id& id, const nlohmann::json& object, Suspect sighting);
  [[nodiscard]] const core::SpecSchemas& schemas_for(const Id& id) const;

  const core::KindDeclaration& kind_;
  core::ClaimView& claims_;
  core::KindSchemas schemas_;
  kube::MonoTime schemas_asked_{};  // when `schemas_` were asked for
  kube::MonoTime read_begun_{};     // also of a read that has failed, or is in flight
  kube::MonoTime last_suspicion_{};
  std::map<Id, Suspect> suspects_;
  PerPrimitive<std::string> checked_specs_;
};

}  // namespace konductor::engine
