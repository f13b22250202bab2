#pragma once

#include "kondctl/why/graph/facts.hpp"
#include "kondctl/why/graph/leadership.hpp"
#include "kondctl/why/graph/pod_facts.hpp"
#include "kondctl/why/graph/source.hpp"
#include "kube/client/store.hpp"
#include "kube/client/view_event.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// The objects that the viewer may see, and what the viewer may not see. Events of watches keep it up to date.
class Inventory {
 public:
  using Facts =
      std::variant<Election, PrimitiveFacts, ClaimRecord, WorkloadFacts, DeploymentFacts, RefusalFacts, PodFacts>;
  using Objects = std::map<kube::NamespacedName, std::shared_ptr<const Facts>>;  // graphs share them

  struct Listing : kube::Store<Objects> {
    std::optional<Error> refusal;  // it was never read, and another attempt would fail too
    std::optional<Error> trouble;  // it cannot be read for now
    kube::WallTime seen{};         // when an event last showed that it was current
  };

  /// The graph is about the namespace `home`, or about all if that is empty.
  Inventory(const Catalogue& catalogue, std::string home, const std::vector<Source>& sources);

  /// Returns whether the graph may be different now.
  bool apply(const Source& source, const kube::ViewEvent& event, kube::WallTime now);

  /// All sources that must be read. More are added if objects refer to other namespaces.
  [[nodiscard]] const std::map<Source, Listing>& listings() const { return listings_; }
  /// Returns whether each source was read or refused.
  [[nodiscard]] bool is_complete() const;
  /// Returns sentences about the lists of the home namespace that cannot be read.
  [[nodiscard]] std::vector<std::string> gaps() const;
  /// Returns why no kind at all can be read, if that is so.
  [[nodiscard]] std::optional<Error> why_blind() const;
  /// Returns the listing that has these objects of the namespace `ns`, or null if they are not known.
  [[nodiscard]] const Listing* listing_of(Source::Content of, const kube::Resource& resource,
                                          const std::string& ns) const;
  [[nodiscard]] Leadership leadership(const std::string& lease) const;

  /// Calls `visit(source, name, facts)` once for each object of these sources.
  template <class Of, class Visit>
  void each(Source::Content of, const Visit& visit) const {
    for (const auto& [source, listing] : listings_) {
      if (source.content != of || listing_of(of, source.resource, source.ns) != &listing) continue;
      for (const auto& [name, facts] : listing.objects()) visit(source, name, std::get<Of>(*facts));
    }
  }

  [[nodiscard]] const Catalogue& catalogue() const { return catalogue_; }
  [[nodiscard]] const std::string& home() const { return home_; }

 private:
  bool store(const Source& source, const kube::ViewEvent& event, kube::WallTime now);
  bool put(const Source& source, const kube::ViewEvent& event, Objects& objects);
  std::optional<Facts> read(const Source& source, const kube::ViewEvent& event);
  void follow_references(const Source& source, const Facts& facts);
  void look_into(const core::KindDeclaration* kind, const std::string& ns);
  void look_everywhere();
  void look_at_neighbours();

  Catalogue catalogue_;
  std::string home_;
  PodReader pods_;
  std::map<Source, Listing> listings_;
};

}  // namespace konductor::kondctl
