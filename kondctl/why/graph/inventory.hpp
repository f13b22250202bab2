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
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// A cache of the objects that the graph is built from, and of the errors for lists that the user cannot read. A
/// source is one list-and-watch that keeps it up to date. It adds further sources when an object refers to them.
class Inventory {
 public:
  using Facts = std::variant<Election, PrimitiveFacts, ClaimRecord, WorkloadFacts, DeploymentFacts, CronJobFacts,
                             RefusalFacts, PodFacts>;
  using Objects = std::map<kube::NamespacedName, std::shared_ptr<const Facts>>;  // graphs share the facts

  /// The objects of one source.
  struct Listing : kube::Store<Objects> {
    std::optional<Error> permanent_error;  // it was never listed, and a retry would fail too
    std::optional<Error> temporary_error;
    kube::WallTime current_at{};  // when an event last showed that the listing was up to date
  };

  /// The graph is about the namespace `home`, or about all if that is empty.
  Inventory(const Catalogue& catalogue, std::string home, const std::vector<Source>& sources);

  /// Applies a watch event. Returns whether the graph may have changed.
  bool apply(const Source& source, const kube::ViewEvent& event, kube::WallTime now);

  /// Only the graph needs Catalogue::missing, so the caller may learn it while the lists are under way.
  void set_missing_kinds(MissingKinds missing) { catalogue_.missing = std::move(missing); }

  /// All sources that the caller must watch. apply() may add more.
  [[nodiscard]] const std::map<Source, Listing>& listings() const { return listings_; }
  [[nodiscard]] bool is_complete() const;  // whether each source is listed, or has a permanent error
  /// Returns sentences about the lists of the home namespace that cannot be read.
  [[nodiscard]] std::vector<std::string> gaps() const;
  /// Returns an error if no primitive or claim of any kind can be listed.
  [[nodiscard]] std::optional<Error> find_read_error() const;
  /// Returns the listing that covers these objects in the namespace `ns`, or null if no synced listing does.
  [[nodiscard]] const Listing* listing_of(Source::Content content, const kube::Resource& resource,
                                          const std::string& ns) const;
  [[nodiscard]] Leadership leadership(const std::string& lease) const;

  /// Calls `visit(source, name, facts)` once for each object of these sources.
  template <class Type, class Visit>
  void each(Source::Content content, const Visit& visit) const {
    for (const auto& [source, listing] : listings_) {
      if (source.content != content || listing_of(content, source.resource, source.ns) != &listing) continue;
      for (const auto& [name, facts] : listing.objects()) visit(source, name, std::get<Type>(*facts));
    }
  }

  [[nodiscard]] const Catalogue& catalogue() const { return catalogue_; }
  [[nodiscard]] const std::string& home() const { return home_; }

 private:
  bool store_event(const Source& source, const kube::ViewEvent& event, kube::WallTime now);  // true: a change
  bool store_object(const Source& source, const kube::ViewEvent& event, Objects& objects);   // true: a change
  std::optional<Facts> read(const Source& source, const kube::ViewEvent& event);
  void follow_references(const Source& source, const Facts& facts);  // adds the other namespaces that it names
  void read_namespace(const core::KindDeclaration* kind, const std::string& ns);
  void read_all_namespaces();
  void read_pods_of_holders();

  Catalogue catalogue_;
  std::string home_;
  PodReader pods_;
  std::map<Source, Listing> listings_;
};

}  // namespace konductor::kondctl
