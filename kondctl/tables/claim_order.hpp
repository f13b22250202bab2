#pragma once

#include "core/model/kind.hpp"
#include "core/model/primitive.hpp"
#include "core/model/unknown_field.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/tables/claim_tables.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

/// Computes a queue's order and messages in kondctl, by running the plugin's decision locally. Nothing is written.
namespace konductor::kondctl {

using DryRunVerdicts = std::vector<std::pair<const core::Claim*, core::VerdictKind>>;

/// Returns the plugin's verdicts in its order, if the primitive had exactly these claims. Nothing: it cannot decide.
[[nodiscard]] std::optional<DryRunVerdicts> dry_run(std::span<const core::Claim* const> claims,
                                                    const core::KindDeclaration& kind, const core::Primitive& primitive,
                                                    kube::WallTime now);

/// Returns the plugin's message if the primitive's stored state shows that the work of this new claim is done. Returns
/// nothing if it does not, or if kondctl cannot be sure that the operator would say the same.
[[nodiscard]] std::optional<std::string> find_done(const ClaimRequest& request, const core::Primitive& primitive,
                                                   const std::function<core::SpecSchemas()>& schemas,
                                                   kube::WallTime now);

/// A queue as the plugin sees it now, by one dry run. `claims` are the holders and the waiting claims.
class PresentQueue {
 public:
  struct Message {
    std::string text;
    bool is_own = false;  // the text is the plugin's, and not the host's default
  };

  PresentQueue() = default;  // knows no claim
  PresentQueue(std::span<const core::Claim* const> claims, const core::KindDeclaration& kind, core::Primitive primitive,
               kube::WallTime now);
  /// Returns a sort key. Claims without a verdict come last.
  [[nodiscard]] std::size_t position_of(const core::Claim& claim) const;
  /// Returns the message that the operator would write on the claim now, or nothing if kondctl cannot know it.
  /// The result is only right if the queue was made from all claims of the primitive.
  [[nodiscard]] std::optional<Message> message_of(const core::Claim& claim) const;
  [[nodiscard]] kube::WallTime valid_until() const { return valid_until_; }  // time alone can change a message then

 private:
  struct Entry {
    std::size_t position = 0;
    std::optional<Message> message;
  };
  std::map<std::string, Entry> entries_;  // by the claim's "namespace/name"
  kube::WallTime valid_until_ = kube::WallTime::max();
};

/// Sorts the waiting claims into the order in which the plugin would serve them now, and sets their present_message.
/// Claims without a verdict keep the default order: priority, age, name. So do all claims if the plugin cannot decide.
void sort_by_plugin_order(GroupedClaims& claims, const core::KindDeclaration& kind, const nlohmann::json& primitive,
                          kube::WallTime now);

/// Returns "3 of 12 in line; held by a, b" for the claim with this UID. `list` is the response to a LIST of claims.
/// Returns an empty string if the claim does not wait, or if other namespaces may have claims that `list` lacks.
[[nodiscard]] std::string describe_queue_position(const nlohmann::json& list, const core::KindDeclaration& kind,
                                                  const nlohmann::json& primitive, const std::string& uid,
                                                  kube::WallTime now);

}  // namespace konductor::kondctl
