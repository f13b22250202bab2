#include "operator/policies/ledger_rebase.hpp"

#include <gtest/gtest.h>

namespace konductor::engine {
namespace {

TEST(LedgerRebase, needs_a_list_between_the_primitive_and_the_ledger) {
  struct Versions {
    const char* seen;
    const char* pending;
    std::uint64_t list;
    bool is_rebased;
  };
  for (const auto& [seen, pending, list, is_rebased] : {Versions{"5000", "4000", 100, true},
                                                        {"1789445152000000000", "1789445152000000001", 120, true},
                                                        {"90", "5000", 120, true},
                                                        {"5000", "4000", 0, false},
                                                        {"5000", "4000", 99, false},
                                                        {"5000", "4000", 5000, false},
                                                        {"100", "95", 120, false}}) {
    const auto ledger_at = [](const std::string& seen_rv, const std::string& pending_rv) {
      return core::Ledger{7001, seen_rv, {{"guest/a", "uid", 1, 7001, pending_rv, "item"}}, true, {{"guest", 1}}};
    };
    core::Primitive primitive;
    primitive.rv = 100;
    primitive.ledger = ledger_at(seen, pending);
    const auto rebased = ledger_at(std::to_string(list), std::to_string(list));
    EXPECT_EQ(rebased_ledger(primitive, list), is_rebased ? std::optional(rebased) : std::nullopt)
        << seen << " " << pending << " " << list;
  }
}

}  // namespace
}  // namespace konductor::engine
