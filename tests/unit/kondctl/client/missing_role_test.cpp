#include "kondctl/client/missing_role.hpp"

#include "tests/unit/kondctl/widgets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <string>
#include <vector>

namespace konductor::kondctl::test {
namespace {

using core::Action;
using testing::HasSubstr;
using testing::Not;

const std::array<core::KindDeclaration, 2> role_kinds{party_kind(), widget_kind()};
constexpr const char* our_group = "sync.konductor.io";

kube::MissingPermission missing(const std::string& verb, const std::string& resource, const std::string& ns = "team",
                                const std::string& user = "system:serviceaccount:ci:worker") {
  return {.user = user, .verb = verb, .resource = resource, .group = our_group, .ns = ns};
}

TEST(MissingRole, gives_a_workload_all_that_it_needs_of_the_kind_at_once) {
  const std::string all = R"(---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: konductor-widgets-user
  namespace: team
rules:
- apiGroups:
  - sync.konductor.io
  resources:
  - widgets
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - sync.konductor.io
  resources:
  - tickets
  verbs:
  - create
  - get
  - list
  - watch
  - patch
  - delete
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: "konductor-widgets-user-system:serviceaccount:ci:worker"
  namespace: team
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: konductor-widgets-user
subjects:
- kind: ServiceAccount
  name: worker
  namespace: ci
)";
  for (const Action action : {Action::acquire, Action::run, Action::hold, Action::renew, Action::release}) {
    EXPECT_EQ(missing_role(missing("create", "tickets"), action, role_kinds), all);
    EXPECT_EQ(missing_role(missing("get", "widgets"), action, role_kinds), all);
  }
  EXPECT_THAT(missing_role(missing("create", "guests"), Action::join, role_kinds), HasSubstr("konductor-parties-user"));
}

TEST(MissingRole, lets_who_looks_only_look) {
  for (const Action action : {Action::show, Action::list, Action::wait_for_phase}) {
    const std::string role = missing_role(missing("list", "tickets"), action, role_kinds);
    EXPECT_THAT(role, HasSubstr("name: konductor-widgets-viewer\n  namespace: team\nrules:\n- apiGroups:\n  - "
                                "sync.konductor.io\n  resources:\n  - widgets\n  - tickets\n  verbs:\n  - get\n  - "
                                "list\n  - watch\n---"));
    EXPECT_EQ(missing_role(missing("get", "widgets"), action, role_kinds), role);
  }
}

TEST(MissingRole, is_the_one_right_for_who_writes_primitives) {
  const std::string role = missing_role(missing("create", "widgets"), Action::create, role_kinds);
  EXPECT_THAT(role, HasSubstr("name: konductor-create-widgets\n"));
  EXPECT_THAT(role, HasSubstr("  resources:\n  - widgets\n  verbs:\n  - create\n---"));
  EXPECT_THAT(missing_role(missing("patch", "widgets/scale"), Action::set, role_kinds),
              HasSubstr("name: konductor-patch-widgets-scale\n"));
  EXPECT_THAT(missing_role(missing("update", "tickets"), Action::run, role_kinds),
              HasSubstr("name: konductor-update-tickets\n"))
      << "no workload needs that";
}

// Applying one after the other must take nothing from anybody: bindings differ by user, roles of one name are the same,
// and none has the name of a role that is installed.
TEST(MissingRole, adds_up) {
  const auto binding_of = [](const std::string& user) {
    const std::string text = missing_role(missing("get", "widgets", "team", user), Action::run, role_kinds);
    const auto begin = text.find("metadata:", text.find("kind: RoleBinding"));
    return text.substr(begin, text.find("  namespace:", begin) - begin);
  };
  EXPECT_NE(binding_of("ann@example.com"), binding_of("bob@example.com"));
  EXPECT_NE(binding_of("a/b"), binding_of("a_2fb"));
  EXPECT_EQ(binding_of("a/b"), "metadata:\n  name: konductor-widgets-user-a_2fb\n") << "RBAC takes no / in a name";
  for (const std::string& ns : {std::string("team"), std::string{}}) {
    for (const Action action : {Action::run, Action::list, Action::create}) {
      const std::string text = missing_role(missing("get", "widgets", ns), action, role_kinds);
      for (const char* installed : {"user", "view", "edit", "operator"}) {
        EXPECT_THAT(text, Not(HasSubstr("name: konductor-" + std::string(installed) + "\n")));
      }
    }
  }
}

TEST(MissingRole, is_one_of_the_cluster_where_no_namespace_is_named) {
  const std::string role = missing_role(missing("list", "widgets", "", "ann"), Action::list, role_kinds);
  EXPECT_THAT(role, HasSubstr("kind: ClusterRole\n"));
  EXPECT_THAT(role, HasSubstr("kind: ClusterRoleBinding\n"));
  EXPECT_THAT(role, HasSubstr("- apiGroup: rbac.authorization.k8s.io\n  kind: User\n  name: ann\n"));
  EXPECT_THAT(role, Not(HasSubstr("namespace:")));
}

TEST(MissingRole, is_not_for_what_should_not_be_given_or_is_not_needed) {
  EXPECT_EQ(missing_role(missing("get", "secrets"), Action::run, role_kinds), "");
  kube::MissingPermission other = missing("get", "widgets");
  other.group = "example.com";
  EXPECT_EQ(missing_role(other, Action::run, role_kinds), "");
  EXPECT_EQ(missing_role(missing("get", "widgets", "team", "system:anonymous"), Action::run, role_kinds), "");
  EXPECT_EQ(missing_role(missing("watch", "tickets"), Action::run, role_kinds), "") << "it polls";
  EXPECT_EQ(missing_role(missing("list", "tickets"), Action::acquire, role_kinds), "") << "it does not hear its place";
}

TEST(AllowingCommand, binds_an_installed_role_that_has_the_right) {
  const std::string command = "kubectl create rolebinding -n team konductor-user";
  struct Case {
    kube::MissingPermission right;
    Action action;
    std::string command;
  };
  for (const Case& one : std::vector<Case>{
           {missing("get", "widgets", "team", "system:serviceaccount:team:default"), Action::acquire,
            command + " --clusterrole=konductor-user --serviceaccount=team:default"},
           {missing("create", "tickets"), Action::run,
            command + "-worker --clusterrole=konductor-user --serviceaccount=ci:worker"},
           {missing("get", "widgets", "team", "ann@example.com"), Action::release,
            command + "-ann@example.com --clusterrole=konductor-user --user=ann@example.com"},
           {missing("get", "widgets", "team", "a;reboot"), Action::run, ""},
           {missing("get", "widgets", "team", "system:anonymous"), Action::run, ""},
           {missing("get", "widgets", ""), Action::run, ""},
           {missing("get", "guests"), Action::run, ""},
           {missing("update", "tickets"), Action::run, ""},
           {missing("get", "widgets"), Action::show,
            "kubectl create rolebinding -n team konductor-view-worker --clusterrole=konductor-view "
            "--serviceaccount=ci:worker"},
           {missing("get", "widgets", "shared"), Action::wait_for_phase,
            "kubectl create rolebinding -n shared konductor-view-worker --clusterrole=konductor-view "
            "--serviceaccount=ci:worker"},
           {missing("list", "widgets", "shared", "ann"), Action::list,
            "kubectl create rolebinding -n shared konductor-view-ann --clusterrole=konductor-view --user=ann"},
           {missing("list", "widgets", "", "ann"), Action::list,
            "kubectl create clusterrolebinding konductor-view-ann --clusterrole=konductor-view --user=ann"},
           {missing("list", "widgets"), Action::wait_for_phase, ""},
           {missing("list", "tickets"), Action::show, ""},
           {missing("create", "widgets"), Action::create, ""},
       }) {
    EXPECT_EQ(allowing_command(one.right, one.action, widget_kind()), one.command) << one.right.user;
  }
}

TEST(MissingRole, has_commands_for_each_type_that_a_decision_observes) {
  using testing::ElementsAre;
  const auto commands = [](const char* resource, const char* group, const char* ns, const char* user = "ann") {
    return commands_to_observe({.user = user, .verb = "get", .resource = resource, .group = group, .ns = ns}, "x");
  };
  EXPECT_THAT(
      commands("jobs", "batch", "team"),
      ElementsAre("kubectl create rolebinding -n team konductor-wait-ann --clusterrole=konductor-wait --user=ann"));
  EXPECT_THAT(commands("widgets", our_group, "team"), ElementsAre(HasSubstr("--clusterrole=konductor-view")));
  EXPECT_THAT(
      commands("jobs", "example.com", "team"),
      ElementsAre(HasSubstr("--resource=jobs.example.com"), HasSubstr("--role=konductor-wait-jobs.example.com")));
  EXPECT_THAT(commands("secrets", "", "team"), ElementsAre(HasSubstr("--resource=secrets --resource-name=x"),
                                                           HasSubstr("--role=konductor-wait-secrets-x")));
  EXPECT_THAT(commands("nodes", "", ""), ElementsAre(HasSubstr("create clusterrole konductor-wait-nodes"),
                                                     HasSubstr("create clusterrolebinding")));
  EXPECT_THAT(commands("jobs", "batch", "team", "a;b"), testing::IsEmpty()) << "a shell would misread this name";
}

}  // namespace
}  // namespace konductor::kondctl::test
