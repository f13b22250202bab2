#include "kondctl/protocol/create/claim_terms.hpp"

#include "tests/unit/kondctl/widgets.hpp"

#include <gtest/gtest.h>

#include <chrono>

namespace konductor::kondctl::test {
namespace {

using core::ClaimLifetime;

TEST(ClaimTerms, let_a_claim_last_as_long_as_its_work) {
  using enum ClaimLifetime;
  struct Case {
    Keeper keeper;
    bool in_pod;
    ClaimLifetime asked, requested;
  };
  const Case cases[] = {{Keeper::nobody, true, unspecified, pod},  {Keeper::nobody, true, ttl, ttl},
                        {Keeper::nobody, true, pod, pod},          {Keeper::nobody, false, unspecified, unspecified},
                        {Keeper::process, true, unspecified, ttl}, {Keeper::process, false, unspecified, ttl},
                        {Keeper::sidecar, true, unspecified, pod}, {Keeper::sidecar, true, ttl, ttl}};
  const core::KindDeclaration kind = widget_kind();
  for (const Case& one : cases) {
    SCOPED_TRACE(&one - cases);
    ClaimRequest request;
    request.kind = &kind;
    request.keeper = one.keeper;
    request.lifetime = one.asked;
    request.ttl = std::chrono::minutes{10};
    request.wait = true;
    if (one.in_pod) request.pod = PodReference{"pod-1", "u-pod"};
    const ClaimRequest completed = with_default_terms(request);
    EXPECT_EQ(completed.lifetime, one.requested);
    EXPECT_EQ(completed.is_default_lifetime, one.asked == unspecified && one.requested == pod);
    EXPECT_EQ(completed.confirms_grant, !one.in_pod);
  }
}

TEST(ClaimTerms, let_run_release_only_what_a_run_has_taken) {
  using enum ClaimLifetime;
  struct Case {
    Keeper keeper;
    ClaimLifetime of_claim;
    bool is_acquired, holders_report, stays;
  };
  const Case cases[] = {{Keeper::process, unspecified, false, false, true},  // an `acquire` without the annotation
                        {Keeper::process, pod, false, false, true},
                        {Keeper::process, ttl, true, false, true},    // acquire --lifetime ttl
                        {Keeper::process, ttl, false, false, false},  // a killed `run`
                        {Keeper::process, unspecified, true, true, false},
                        {Keeper::sidecar, pod, false, false, false}};
  for (const Case& one : cases) {
    core::KindDeclaration kind = widget_kind();
    kind.holders_report = one.holders_report;
    ClaimRequest request;
    request.kind = &kind;
    request.keeper = one.keeper;
    ClaimSnapshot found;
    found.claim.spec.lifetime = one.of_claim;
    found.is_acquired = one.is_acquired;
    EXPECT_EQ(outlasts_command(found, request), one.stays) << "case " << &one - cases;
  }
}

TEST(ClaimTerms, find_a_ttl_too_short_only_if_a_new_claim_would_get_a_longer_one) {
  struct Case {
    int asked_before, granted, limit, asked;  // minutes; 0: none
    int of_new_claim;                         // 0: no shortfall
    bool is_elsewhere = false, lasts_with_pod = false;
  };
  const Case cases[] = {{5, 5, 0, 60, 60},       {5, 5, 30, 60, 30},
                        {0, 10, 0, 60, 60},      {5, 0, 0, 60, 60},  // it still waits
                        {5, 5, 0, 5, 0},         {5, 5, 0, 1, 0},
                        {5, 5, 0, 0, 0},         {30, 30, 30, 60, 0},  // the limit allows no more
                        {60, 30, 120, 60, 0},                          // the same command, after the limit was raised
                        {5, 5, 0, 60, 60, true}, {40, 30, 1, 60, 0, true},
                        {0, 30, 1, 60, 0, true}, {5, 5, 0, 60, 0, false, true}};
  const auto micros = [](int minutes) { return kube::Duration{std::chrono::minutes{minutes}}.count(); };
  for (const Case& one : cases) {
    core::Claim claim;
    claim.spec.ttl = micros(one.asked_before);
    claim.status.granted_ttl = micros(one.granted);
    claim.spec.pod_uid = "u-pod";
    if (one.lasts_with_pod) claim.spec.lifetime = ClaimLifetime::pod;
    core::Primitive primitive;
    primitive.ttl = micros(one.limit);
    ClaimRequest request;
    request.primitive.ns = one.is_elsewhere ? "other" : "";
    if (one.asked != 0) request.ttl = std::chrono::minutes{one.asked};
    const auto found = find_ttl_shortfall(claim, request, primitive, core::default_claim_ttl);
    EXPECT_EQ(found ? found->of_new_claim.count() : 0, micros(one.of_new_claim)) << "case " << &one - cases;
    request.keeper = Keeper::process;
    EXPECT_FALSE(find_ttl_shortfall(claim, request, primitive, core::default_claim_ttl)) << "`run` renews its claim";
  }
}

}  // namespace
}  // namespace konductor::kondctl::test
