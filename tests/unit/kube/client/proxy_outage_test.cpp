#include "kube/client/proxy_outage.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace konductor::kube {
namespace {

class ProxyOutages : public testing::Test {
 protected:
  static constexpr const char* widget = "/apis/example.com/v1/namespaces/a/widgets/w";
  static constexpr const char* tickets = "/apis/example.com/v1/namespaces/a/tickets?limit=500";
  static constexpr const char* bare_page = "404 page not found\n";
  static constexpr const char* no_cluster = R"({"kind":"Status","message":"no such cluster","code":404})";
  static constexpr const char* no_type =
      R"({"kind":"Status","message":"the server could not find the requested resource","details":{}})";

  Response corrected(const char* target, Response response, bool has_audit_id) {
    outage.correct({Method::get, target, {}, {}}, response, has_audit_id);
    return response;
  }
  void succeed(const char* target, bool has_audit_id) { corrected(target, {200, "{}", 0, {}}, has_audit_id); }
  Error after_404(const char* target, const char* body, bool has_audit_id = false) {
    return classify(corrected(target, {404, body, 0, {}}, has_audit_id), "get").error();
  }

  ProxyOutage outage;
};

TEST_F(ProxyOutages, are_known_before_a_success_only_by_their_words_or_by_controllers) {
  EXPECT_EQ(after_404(widget, bare_page).code, Errc::not_installed);
  EXPECT_NE(after_404(widget, bare_page).detail.find("perhaps from a proxy"), std::string::npos);
  EXPECT_EQ(after_404(widget, R"({"kind":"Status","message":"404 page not found"})").code, Errc::not_installed);
  EXPECT_EQ(after_404(widget, no_cluster).code, Errc::unavailable);
  outage.suspect_from_start();
  EXPECT_EQ(after_404(widget, bare_page).code, Errc::unavailable);
  EXPECT_EQ(after_404(widget, bare_page, true).code, Errc::not_installed);
}

TEST_F(ProxyOutages, are_known_by_the_missing_header_for_each_type) {
  succeed(widget, true);
  for (const char* body : {bare_page, no_cluster, no_type, "", "[\xff"})
    EXPECT_EQ(after_404(tickets, body).code, Errc::unavailable) << body;
  EXPECT_EQ(after_404(widget, no_cluster).detail,
            "get: the server failed: a proxy in front of the API server answered 404: no such cluster");
}

TEST_F(ProxyOutages, hide_no_deletion_of_an_object_or_a_crd) {
  succeed(widget, true);
  EXPECT_EQ(after_404(widget, R"({"kind":"Status","details":{"name":"w"}})").code, Errc::not_found);
  EXPECT_EQ(after_404(widget, bare_page, true).code, Errc::not_installed);
}

TEST_F(ProxyOutages, are_known_by_type_or_words_if_the_proxy_drops_the_header) {
  succeed(widget, false);
  succeed("/api/v1/namespaces/a", false);
  for (const char* served : {widget, "/apis/example.com/v1/widgets?watch=true", "/api/v1/namespaces",
                             "/apis/example.com/v1/namespaces/b/widgets/x/status"})
    EXPECT_EQ(after_404(served, bare_page).code, Errc::unavailable) << served;
  for (const char* other : {tickets, "/api/v1/namespaces/a/pods", "/apis/example.com/v2/widgets", "/apis"})
    EXPECT_EQ(after_404(other, bare_page).code, Errc::not_installed) << other;
  EXPECT_EQ(after_404(tickets, no_type).code, Errc::not_installed);
  EXPECT_EQ(after_404(tickets, no_cluster).code, Errc::unavailable);
}

}  // namespace
}  // namespace konductor::kube
