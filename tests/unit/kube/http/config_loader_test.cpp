#include "kube/http/config_loader.hpp"

#include "kube/config/pasted_content.hpp"
#include "kube/http/server.hpp"
#include "kube/http/token_source.hpp"
#include "kube/values/base64.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <unistd.h>

namespace konductor::kube {
namespace {

using testing::HasSubstr;

std::string kubeconfig(const std::string& server) {
  return "apiVersion: v1\nkind: Config\ncurrent-context: one\n"
         "clusters: [{name: c, cluster: {server: '" +
         server +
         "'}}]\n"
         "users: [{name: u, user: {token: t}}]\n"
         "contexts: [{name: one, context: {cluster: c, user: u, namespace: team-a}},"
         "{name: two, context: {cluster: c, user: u, namespace: team-b}}]\n";
}

class ConfigLoader : public testing::Test {
 protected:
  Environment surroundings() {
    Environment environment;
    environment.variable = [this](const std::string& name) -> std::optional<std::string> {
      const auto found = variables_.find(name);
      if (found == variables_.end()) return std::nullopt;
      return found->second;
    };
    environment.read_file = [this](const std::string& path) -> Result<std::string> {
      const auto found = files_.find(path);
      if (found == files_.end()) return std::unexpected(Error{Errc::not_found, "read " + path + ": no such file"});
      return found->second;
    };
    return environment;
  }
  Result<kube::ClusterAccess> load(const ConfigOptions& options = {}) { return load_config(options, surroundings()); }
  std::string host_of(const ConfigOptions& options = {}) {
    const auto access = load(options);
    return access ? access->server.host : access.error().detail;
  }
  void in_pod() {
    variables_["KUBERNETES_SERVICE_HOST"] = "10.0.0.1";
    variables_["KUBERNETES_SERVICE_PORT"] = "443";
    files_["/var/run/secrets/kubernetes.io/serviceaccount/token"] = "abc";
    files_["/var/run/secrets/kubernetes.io/serviceaccount/namespace"] = "team-p\n";
  }

  std::map<std::string, std::string> variables_;
  std::map<std::string, std::string> files_;
};

TEST_F(ConfigLoader, finds_the_kuberc_like_kubectl) {
  files_["/home/me/.kube/config"] =
      "current-context: one\nclusters: [{name: c, cluster: {server: 'https://host'}}]\n"
      "users: [{name: u, user: {exec: {apiVersion: client.authentication.k8s.io/v1beta1, command: ../bin/login}}}]\n"
      "contexts: [{name: one, context: {cluster: c, user: u}}]\n";
  files_["/token"] = kubeconfig("https://without-plugin");
  files_["/home/me/.kube/kuberc"] = "credentialPluginPolicy: DenyAll";
  files_["/allows"] = "credentialPluginPolicy: Allowlist\ncredentialPluginAllowlist: [{command: /home/me/bin/login}]";
  files_["/other"] = "credentialPluginPolicy: Allowlist\ncredentialPluginAllowlist: [{command: /bin/other}]";
  const auto with = [this](const std::string& name, const std::string& value) {
    variables_ = {{"HOME", "/home/me"}, {name, value}};
    return host_of();
  };
  EXPECT_THAT(with("KUBERC", ""), HasSubstr("may not run: kuberc /home/me/.kube/kuberc: credentialPluginPolicy is"));
  EXPECT_THAT(with("KUBERC", "/other"), HasSubstr("kuberc /other: credentialPluginAllowlist does not have it"));
  EXPECT_EQ(with("KUBERC", "/absent"), "KUBERC: read /absent: no such file");
  EXPECT_EQ(with("KUBERC", "off"), "host");
  EXPECT_EQ(with("KUBECTL_KUBERC", "False"), "host");
  EXPECT_EQ(with("KUBECONFIG", "/token"), "without-plugin");
  EXPECT_EQ(with("KUBERC", "/allows"), "host");
  EXPECT_EQ(load().value().exec->command, "/home/me/bin/login");
}

TEST_F(ConfigLoader, names_the_chosen_context) {
  in_pod();
  EXPECT_EQ(chosen_context({}, surroundings()), "");
  variables_["KUBECONFIG"] = "/absent:/env";
  files_["/env"] = kubeconfig("https://variable");
  EXPECT_EQ(chosen_context({}, surroundings()), "one");
  EXPECT_EQ(chosen_context({"", "two"}, surroundings()), "two");
}

TEST_F(ConfigLoader, takes_the_flag_before_the_variable_before_home_before_the_pod) {
  in_pod();
  EXPECT_EQ(host_of(), "10.0.0.1");
  variables_["HOME"] = "/home/me";
  EXPECT_EQ(host_of(), "10.0.0.1");
  files_["/home/me/.kube/config"] = kubeconfig("https://home");
  EXPECT_EQ(host_of(), "home");
  variables_["KUBECONFIG"] = "/env";
  files_["/env"] = kubeconfig("https://variable");
  EXPECT_EQ(host_of(), "variable");
  files_["/flag"] = kubeconfig("https://flag");
  EXPECT_EQ(host_of({.kubeconfig = "/flag", .context = {}}), "flag");
}

TEST_F(ConfigLoader, merges_the_files_of_a_list_that_exist) {
  variables_["KUBECONFIG"] = "/a::/b:/empty:/c";
  files_["/b"] = "contexts: [{name: mine, context: {cluster: c, user: u}}]\ncurrent-context: mine\n";
  files_["/empty"] = "";
  files_["/c"] = kubeconfig("https://c");
  EXPECT_EQ(host_of(), "c");
  EXPECT_EQ(load({.kubeconfig = {}, .context = "two"}).value().ns, "team-b");
  EXPECT_THAT(host_of({.kubeconfig = {}, .context = "none"}),
              HasSubstr("kubeconfig /b:/empty:/c: no context \"none\"; it has mine, one, two"));
}

TEST_F(ConfigLoader, takes_the_proxy_of_the_environment_unless_the_kubeconfig_names_one) {
  files_["/flag"] = kubeconfig("https://api.example");
  const ConfigOptions flag{.kubeconfig = "/flag", .context = {}};
  EXPECT_FALSE(load(flag).value().proxy);
  variables_["https_proxy"] = "lower:1";
  EXPECT_EQ(load(flag).value().proxy->origin, "http://lower:1");
  variables_["HTTPS_PROXY"] = "";
  EXPECT_EQ(load(flag).value().proxy->origin, "http://lower:1");
  variables_["HTTPS_PROXY"] = "socks5://upper:2";
  EXPECT_EQ(load(flag).value().proxy->origin, "socks5://upper:2");
  variables_["NO_PROXY"] = "other,.example";
  EXPECT_FALSE(load(flag).value().proxy);
  files_["/flag"] = kubeconfig("https://127.0.0.1', proxy-url: 'http://mine:3");
  EXPECT_EQ(load(flag).value().proxy->origin, "http://mine:3");
  variables_.clear();
  variables_["HTTPS_PROXY"] = "ftp://p";
  files_["/flag"] = kubeconfig("https://api.example");
  EXPECT_THAT(host_of(flag), HasSubstr("HTTPS_PROXY: a proxy of the scheme \"ftp\""));
}

TEST_F(ConfigLoader, does_not_pass_over_a_file_that_is_broken) {
  variables_["KUBECONFIG"] = "/a:/b";
  files_["/a"] = "{{{";
  files_["/b"] = kubeconfig("https://b");
  const auto access = load();
  ASSERT_FALSE(access.has_value());
  EXPECT_EQ(access.error().code, Errc::bad_config);
}

TEST_F(ConfigLoader, names_the_files_that_are_missing) {
  variables_["KUBECONFIG"] = "/a:/b";
  EXPECT_EQ(host_of(), "KUBECONFIG=/a:/b: no such file");
  const auto access = load({.kubeconfig = "/flag", .context = {}});
  ASSERT_FALSE(access.has_value());
  EXPECT_EQ(access.error().code, Errc::bad_config);
  EXPECT_EQ(access.error().detail, "kubeconfig: read /flag: no such file");
}

TEST_F(ConfigLoader, says_what_was_tried) {
  variables_["HOME"] = "/home/me";
  const auto access = load();
  ASSERT_FALSE(access.has_value());
  EXPECT_EQ(access.error().code, Errc::bad_config);
  for (const char* word : {"--kubeconfig", "KUBECONFIG", "/home/me/.kube/config", "service account"}) {
    EXPECT_THAT(access.error().detail, HasSubstr(word));
  }
}

TEST_F(ConfigLoader, takes_the_context_that_is_asked_for) {
  files_["/flag"] = kubeconfig("https://flag");
  EXPECT_EQ(load({.kubeconfig = "/flag", .context = {}}).value().ns, "team-a");
  EXPECT_EQ(load({.kubeconfig = "/flag", .context = "two"}).value().ns, "team-b");
  EXPECT_FALSE(load({.kubeconfig = "/flag", .context = "three"}).has_value());
}

TEST_F(ConfigLoader, uses_the_service_account_of_a_pod) {
  in_pod();
  const auto access = load().value();
  EXPECT_EQ(access.server.port, 443);
  EXPECT_TRUE(access.server.tls);
  EXPECT_EQ(access.ns, "team-p");
  EXPECT_EQ(access.ca.file, "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt");
  EXPECT_EQ(access.token_file, "/var/run/secrets/kubernetes.io/serviceaccount/token");
}

TEST_F(ConfigLoader, uses_the_service_account_where_the_files_configure_nothing) {
  const std::string empty_one = "no current-context is set, and it has no contexts; is it empty?";
  files_["/home/me/.kube/config"] = files_["/empty"] = "";
  files_["/lists"] = "clusters: []\ncontexts: []\nusers: []\ncurrent-context: ''\n";
  const struct {
    std::string kubeconfig;
    std::string outside;
  } cases[] = {
      {"", "kubeconfig /home/me/.kube/config: " + empty_one},
      {"/lists", "kubeconfig /lists: " + empty_one},
      {"/empty:/lists", "kubeconfig /empty:/lists: " + empty_one},
      {"/gone", "KUBECONFIG=/gone: no such file"},
  };
  for (const auto& one : cases) {
    variables_ = {{"HOME", "/home/me"}, {"KUBECONFIG", one.kubeconfig}};
    EXPECT_EQ(host_of(), one.outside);
    in_pod();
    EXPECT_EQ(host_of(), "10.0.0.1") << one.outside;
    EXPECT_THAT(host_of({.kubeconfig = {}, .context = "two"}), HasSubstr("two")) << "it was asked for";
    files_.erase("/var/run/secrets/kubernetes.io/serviceaccount/token");
    EXPECT_THAT(host_of(), testing::StartsWith(one.outside + "; this pod has no usable service account token"));
  }
}

TEST_F(ConfigLoader, does_not_pass_over_a_kubeconfig_that_configures_something) {
  in_pod();
  variables_["KUBECONFIG"] = "/a";
  for (const char* text : {"current-context: gone", "clusters: [{name: c}]", "users: [{name: u}]", "{{{"}) {
    files_["/a"] = text;
    EXPECT_THAT(host_of(), HasSubstr("kubeconfig /a: ")) << text;
  }
  files_["/a"] = "";
  EXPECT_THAT(host_of({.kubeconfig = "/a", .context = {}}), HasSubstr("is it empty?")) << "it was asked for";
}

TEST_F(ConfigLoader, brackets_an_ipv6_service) {
  in_pod();
  variables_["KUBERNETES_SERVICE_HOST"] = "fd00::1";
  EXPECT_EQ(host_of(), "fd00::1");
}

TEST_F(ConfigLoader, names_a_token_that_is_not_there) {
  in_pod();
  files_.erase("/var/run/secrets/kubernetes.io/serviceaccount/token");
  EXPECT_THAT(host_of(), HasSubstr("/var/run/secrets/kubernetes.io/serviceaccount/token"));
}

TEST_F(ConfigLoader, has_no_contexts_in_a_pod) {
  in_pod();
  EXPECT_THAT(host_of({.kubeconfig = {}, .context = "two"}), HasSubstr("no kubeconfig"));
}

TEST_F(ConfigLoader, does_not_print_content_that_is_given_in_place_of_a_path) {
  in_pod();
  const std::string said = std::string(": ") + std::string(kube::content_is_no_path);
  for (const std::string& content :
       {kubeconfig("https://a"), std::string(R"({"users":[{"user":{"token":"SECRET"}}]})"),
        std::string("apiVersion: v1 token: SECRET"), kube::encode_base64("apiVersion: v1\nkind: Config\n"),
        kube::encode_base64(kubeconfig("https://a"))}) {
    EXPECT_EQ(host_of({.kubeconfig = content, .context = {}}), "--kubeconfig" + said);
    variables_["KUBECONFIG"] = content;
    EXPECT_EQ(host_of(), "KUBECONFIG" + said);
  }
}

TEST_F(ConfigLoader, reads_a_file_whose_name_looks_like_content) {
  files_["/prod: eu"] = kubeconfig("https://odd");
  EXPECT_EQ(host_of({.kubeconfig = "/prod: eu", .context = {}}), "odd");
  variables_["KUBECONFIG"] = "/etc/clusters:/b:";
  EXPECT_EQ(host_of(), "KUBECONFIG=/etc/clusters:/b:: no such file");
}

TEST(KubeconfigFields, do_not_print_content_that_is_given_in_place_of_a_path) {
  const std::string pem = "-----BEGIN PRIVATE KEY-----\nSECRET\n-----END PRIVATE KEY-----\n";
  for (const auto field :
       {&kube::ClusterAccess::ca, &kube::ClusterAccess::client_certificate, &kube::ClusterAccess::client_key}) {
    for (const std::string& content : {pem, kube::encode_base64(pem)}) {
      kube::ClusterAccess access;
      access.server.tls = true;
      access.*field = {.data = {}, .file = "/no/such/directory/" + content, .field = "field"};
      const auto tls = read_tls_settings(access, system_environment());
      ASSERT_FALSE(tls);
      EXPECT_EQ(tls.error().detail, "field: " + std::string(kube::content_is_no_path));
    }
  }
  for (const std::string token : {"eyJhbGciOiJub25lIn0.e30.", "abcdef.0123456789abcdef"}) {
    TokenSource source({}, "/no/such/directory/" + token, system_environment().read_file);
    const auto header = source.authorization({});
    ASSERT_FALSE(header);
    EXPECT_THAT(header.error().detail, testing::HasSubstr("looks like a token"));
    EXPECT_THAT(header.error().detail, testing::Not(testing::HasSubstr(token)));
  }
}

TEST_F(ConfigLoader, reads_a_kubeconfig_of_up_to_4_mebibytes) {
  const std::string path = testing::TempDir() + "konductor-kubeconfig-" + std::to_string(::getpid());
  Environment environment = surroundings();
  environment.read_file = system_environment().read_file;
  const auto host_with_size = [&](std::size_t size) {
    std::string text = kubeconfig("https://large.example") + "#";
    text.resize(size, '-');
    std::ofstream(path) << text;
    const auto access = load_config({.kubeconfig = path, .context = {}}, environment);
    std::filesystem::remove(path);
    return access ? access->server.host : access.error().detail;
  };
  constexpr std::size_t limit = std::size_t{4} << 20U;
  EXPECT_EQ(host_with_size(limit), "large.example");
  EXPECT_THAT(host_with_size(limit + 1), HasSubstr("larger than 4 MiB"));
}

}  // namespace
}  // namespace konductor::kube
