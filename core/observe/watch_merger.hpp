#pragma once

#include "core/observe/watch_target.hpp"
#include "kube/client/view_event.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace konductor::core {

/// Serves many requested watches of one type (the *members*) from one *shared* watch. They must have no label selector.
/// A member that comes later has missed the shared watch's list. Three steps give it each event once, and in order:
/// 1. It is *queued* until it may start a small watch for its objects alone, its *own* watch.
/// 2. It gets the events of its own watch, until it has all that the shared watch has shown of its objects.
/// 3. It is *merged*: its own watch stops, and it gets the events of the shared watch.
class WatchMerger {
 public:
  struct Settings {
    bool across_namespaces = false;  // otherwise a shared watch shows one namespace, and serves one tenant
    std::size_t threshold = 0;       // more members than this share a watch
    std::size_t max_own = 0;         // limit on own watches while the shared one lists; further members wait
    std::size_t max_starting = 0;    // limit on own watches that are still listing, after the shared one has listed
  };
  struct Changes {
    std::vector<WatchTarget> stop;
    std::vector<WatchTarget> start;
  };

  explicit WatchMerger(const Settings& settings) : settings_(settings) {}

  void add(const WatchTarget& member);
  void remove(const WatchTarget& member);
  /// Takes an event of a watch that reconcile() has started. Returns the members that get this event.
  std::vector<WatchTarget> route(const WatchTarget& source, const kube::ViewEvent& event);
  /// Returns the watches to stop and start. Call this after the functions above. Each new watch gets the next `serial`.
  Changes reconcile(std::uint32_t& serial);

 private:
  /// Versions are resourceVersions; 0: unknown.
  struct Member {
    std::optional<WatchTarget> own;
    bool is_starting = false;  // its own watch is still in its first list
    bool is_merged = false;
    std::uint64_t version = 0;     // the member has received all events up to this version
    std::uint64_t must_reach = 0;  // version of the shared watch's last list or event for it; needed to merge
  };
  using Members = std::map<WatchTarget, Member>;
  enum class State { listing, watching, refused };  // `refused`: no permission, no such type, or no usable list
  /// The members that can share one watch.
  struct Family {
    Members members;
    std::set<WatchTarget> queued;
    std::set<WatchTarget> parked;  // own and shared watch were both refused; they wait while the shared one retries
    std::size_t starting = 0;      // members with `is_starting`
    std::size_t merged = 0;        // members with `is_merged`
    std::optional<WatchTarget> shared;
    State state = State::listing;  // of the shared watch
    std::uint64_t version = 0;     // of the shared watch
  };

  [[nodiscard]] WatchTarget family_of(WatchTarget target) const;
  [[nodiscard]] bool may_start_own(const Family& family) const;
  void on_own_event(Family& family, const WatchTarget& target, const kube::ViewEvent& event);
  std::vector<WatchTarget> on_shared_list(Family& family, const kube::ViewEvent& event);
  static std::vector<WatchTarget> on_shared_object(Family& family, const kube::Resource& type,
                                                   const kube::ViewEvent& event);
  void merge_if_caught_up(Family& family, Member& member);
  void stop_own(Family& family, Member& member);

  Settings settings_;
  std::map<WatchTarget, Family> families_;
  std::map<WatchTarget, WatchTarget> owners_;  // the member of each own watch
  std::set<WatchTarget> changed_;              // families that reconcile() must look at
  Changes changes_;
};

}  // namespace konductor::core
