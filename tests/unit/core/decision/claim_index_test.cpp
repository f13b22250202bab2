#include "core/decision/claim_view.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <random>
#include <set>
#include <string>
#include <vector>

/// The index of a view, after each of many random events, has what a walk through all claims finds.
namespace konductor::core {
namespace {

const std::vector<std::string> names{"a", "b", "c", "d", "e", "f", "g", "h"};
const std::vector<kube::NamespacedName> widgets{{"ns", "w"}, {"ns", "v"}};

class Story {
 public:
  explicit Story(std::uint64_t seed) : random_(seed) {
    view_.begin();
    for (std::uint64_t i = below(12); i > 0; --i) view_.apply(claim(names[below(names.size())]));
    view_.finish_list(++rv_);
  }

  void step() {
    const auto& name = names[below(names.size())];
    const auto* known = view_.known("ns/" + name);
    switch (below(12)) {
      case 0:
        if (known != nullptr) change(view_.remove(gone(known->claim)));
        break;
      case 1:
        if (known != nullptr) change(view_.tombstone("ns/" + name, known->claim.metadata.uid));
        break;
      case 2: set_default_priority(); break;
      case 3: list_again(); break;
      case 4:
      case 5: close(name); break;
      case 6:
        if (known != nullptr) open(name);
        break;
      case 7: change(view_.overlay(claim(name))); break;
      default: change(view_.apply(claim(name))); break;
    }
  }

  void check() {
    for (const auto& widget : widgets) check(widget);
  }

 private:
  std::uint64_t below(std::uint64_t bound) { return random_() % bound; }

  Claim claim(const std::string& name) {
    constexpr Phase phases[] = {Phase::pending, Phase::pending,  Phase::pending, Phase::granted,
                                Phase::granted, Phase::revoking, Phase::expired, Phase::unknown};
    Claim made;
    made.metadata.key = "ns/" + name;
    made.metadata.name = {"ns", name};
    made.metadata.uid = name + std::to_string(below(8) == 0 ? 1 : 0);
    made.metadata.rv = ++rv_;
    made.spec.primitive = widgets[below(8) == 0 ? 1 : 0];
    made.spec.pod_uid = std::string(below(2), 'p');
    made.status.phase = phases[below(std::size(phases))];
    made.status.held_units = holds(made.status.phase) ? static_cast<std::int64_t>(below(4)) : 0;
    made.status.token = holds(made.status.phase) ? static_cast<std::int64_t>(below(5)) : 0;
    made.spec.by_default = below(2) == 0;
    made.spec.priority = made.spec.by_default ? 0 : static_cast<std::int64_t>(below(3));
    made.spec.requested_at = static_cast<std::int64_t>(below(4));
    return made;
  }

  Claim gone(Claim claim) {
    claim.metadata.rv = ++rv_;
    return claim;
  }

  void change(const ClaimView::Change& change) {
    if (change.applied != nullptr) closed_.erase(change.applied->claim.metadata.key);
  }

  void set_default_priority() {
    priority_ = static_cast<std::int64_t>(below(3));
    for (const auto& widget : widgets) view_.set_default_priority(widget, priority_);
  }

  void list_again() {
    change(view_.begin());
    for (const auto& name : names)
      if (below(3) > 0) change(view_.apply(claim(name)));
    change(view_.finish_list(++rv_));
  }

  void close(const std::string& name) {
    auto* known = view_.known("ns/" + name);
    if (known == nullptr || known->claim.status.phase != Phase::pending) return;
    view_.close(*known);
    closed_.insert(known->claim.metadata.key);
  }

  void open(const std::string& name) {
    auto* known = view_.known("ns/" + name);
    view_.open(*known);
    closed_.erase(known->claim.metadata.key);
  }

  void check(const kube::NamespacedName& widget) {
    const auto& index = view_.index(widget);
    ClaimIndex::Ordered all;
    ClaimIndex::Ordered waiting;
    std::vector<const KnownClaim*> holders;
    std::size_t holding = 0;
    std::int64_t units = 0;
    for (const auto& name : names) {
      auto* known = view_.known("ns/" + name);
      if (known == nullptr || known->claim.spec.primitive != widget) continue;
      all.push_back(known);
      if (known->claim.status.phase == Phase::pending) {
        waiting.push_back(known);
        EXPECT_EQ(known->open, !closed_.contains(known->claim.metadata.key)) << known->claim.metadata.key;
      }
      EXPECT_EQ(index.open_claims().contains(known), known->open) << known->claim.metadata.key;
      if (!holds(known->claim.status.phase)) continue;
      EXPECT_TRUE(known->open || known->claim.status.phase != Phase::revoking) << known->claim.metadata.key;
      ++holding;
      units += std::max<std::int64_t>(known->claim.status.held_units, 1);
      if (known->claim.status.held_units > 0) holders.push_back(known);
    }
    std::ranges::sort(all, ClaimIndex::ServedFirst{});
    std::ranges::sort(waiting, ClaimIndex::ServedFirst{});
    std::ranges::sort(holders, ClaimIndex::GrantedFirst{});
    EXPECT_EQ(index.all(), all);
    EXPECT_EQ(index.waiting(), waiting);
    EXPECT_TRUE(std::ranges::equal(index.holders(), holders));
    EXPECT_EQ(index.holding(), holding);
    EXPECT_EQ(index.held_units(), units);
  }

  std::mt19937_64 random_;
  ClaimView view_;
  std::uint64_t rv_ = 1;
  std::int64_t priority_ = 0;
  std::set<std::string> closed_;  // keys of claims that were closed, and have not changed since
};

TEST(ClaimIndex, has_after_each_event_what_a_walk_through_all_claims_finds) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Story story(seed);
    for (int i = 0; i < 100 && !testing::Test::HasFailure(); ++i) {
      SCOPED_TRACE("step " + std::to_string(i));
      story.step();
      story.check();
    }
    if (testing::Test::HasFailure()) return;
  }
}

TEST(ClaimIndex, counts_units_that_no_claim_can_ask_for_without_an_overflow) {
  ClaimView view;
  for (const auto& name : names) {
    Claim claim;
    claim.metadata.key = "ns/" + name;
    claim.metadata.uid = name;
    claim.metadata.rv = 1;
    claim.spec.primitive = widgets.front();
    claim.status.phase = Phase::granted;
    claim.status.held_units = std::numeric_limits<std::int64_t>::max();
    view.apply(claim);
  }
  EXPECT_GT(view.index(widgets.front()).held_units(), std::int64_t{1} << 31U);
}

}  // namespace
}  // namespace konductor::core
