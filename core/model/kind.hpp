#pragma once

#include "core/model/command.hpp"
#include "core/model/plan.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <functional>
#include <string>
#include <vector>

namespace konductor::core {

/// The API group of kinds that declare none.
inline constexpr const char* api_group = "sync.konductor.io";
inline constexpr const char* api_version = "v1";

/// The most bytes of a claim's identity_field.
inline constexpr std::size_t max_identity_bytes = 253;

struct Names {
  std::string kind;
  std::string plural;
  std::string singular;
  std::string short_name;
};

enum class Mode { granted, counted, observed };
enum class ClaimOwner { pod, primitive };
enum class ResourceRole { primitive, claim };

struct FieldDeclaration {
  std::string path;
  ValueType type = ValueType::string;
  std::vector<std::string> choices = {};  // the enum of a string's schema; empty: it has none
};

/// A type of objects that decisions ask to see.
struct ObservedType {
  std::string group;
  std::string plural;
};

struct RuleDeclaration {
  ResourceRole role = ResourceRole::primitive;
  std::string rule;
  std::string message;
};

struct ColumnDeclaration {
  ResourceRole role = ResourceRole::primitive;
  int priority = 0;
  std::string name;
  std::string type;
  std::string json_path;
  std::string description;
};

/// The integers in spec and status that the scale subresource sets and shows, such as "spec.size". Both are empty if
/// the kind has no scale.
struct ScalePaths {
  std::string spec;
  std::string status;
};

/// The fields of a primitive's status that say when a wait for it ends.
struct WaitDeclaration {
  std::string open_phase;  // empty: nobody can wait for this kind
  std::string failed_phase;
  std::string rounds_field;        // in the primitive's spec; empty: the kind has no rounds
  std::string round_field;         // in a claim's spec
  std::string served_round_field;  // in the primitive's status
  bool follows_spec = false;       // a change of the spec voids the phase
};

/// How `konductor jobs` makes a primitive for one Job. The fields are members of the primitive's spec.
struct ForJobDeclaration {
  std::string word;  // of the Job's annotation; empty: a Job cannot have a primitive of this kind
  std::string list_field;
  std::string item_field;  // in each element of the list
  std::string job_field;
};

struct FactsDeclaration {
  /// Pure; empty if the kind states no facts. Its errors are those of KindDeclaration::decide.
  std::function<Result<Facts>(const FactsInput&)> describe;
  std::string phases;      // with blanks between them
  std::string value_word;  // empty: nobody can wait for a value
  std::string limit_word = "limit";
};

/// A plugin's kind, copied from its declarations. The host knows nothing else of it.
struct KindDeclaration {
  std::string plugin_name;
  std::string plugin_version;
  std::uint32_t min_host_minor = 0;  // minor version of the ABI that the plugin needs
  Mode mode = Mode::granted;
  ClaimOwner claim_owner = ClaimOwner::pod;
  std::string description;
  std::string claim_description;
  Names names;
  Names claim;  // all empty if mode is observed
  std::string spec_schema;
  std::string status_schema;
  std::string claim_spec_schema;
  std::string claim_status_schema;
  std::string primitive_field;
  std::string units_field;  // empty: each claim is one unit
  std::vector<FieldDeclaration> claim_fields;
  std::vector<RuleDeclaration> rules;
  std::vector<ColumnDeclaration> columns;
  std::vector<CommandDeclaration> commands;
  std::vector<std::string> left_out;  // verbs of commands whose action this host lacks
  std::vector<ObservedType> observes;
  ScalePaths scale;
  std::string participant_field;  // in a claim's spec; empty: each claim is a participant
  WaitDeclaration wait;
  std::string since_field;  // in the primitive's spec: the time from which it counts; may be empty
  ForJobDeclaration for_job;
  std::string group = api_group;
  bool yields_name = false;     // a kind of another group has the same singular, and was loaded first
  std::string identity_field;   // in a claim's spec; one holder has a claim for each value; may be empty
  std::string given_word;       // what people call the value of a grant; empty: grants carry none
  std::int64_t use_within = 0;  // microseconds after which a consumed grant is void; 0: grants are held
  bool holders_report = false;  // holders report how their work has ended
  bool always_waits = false;
  bool reports_unused_grants = false;  // owners report a grant that they give back before any work began
  bool orders_work = false;            // claims with an identity say how old their work is, and can be announced
  bool limits_starts = false;          // a Pod may give its grant back when it is ready
  /// The host has had these fields since minor 1. Each flag is true if the plugin declares the field itself: then the
  /// host leaves it to the plugin.
  bool own_priority = false;    // spec.priority of the primitive
  bool own_successor = false;   // spec.successor of a claim
  bool own_lifetime = false;    // spec.lifetime of either, or status.lifetime of a claim
  bool own_not_ready = false;   // status.notReady of the primitive
  bool own_fairness = false;    // spec.fairness of the primitive
  bool own_namespaces = false;  // spec.allowedNamespaces of the primitive, or spec.namespace of a claim
  bool own_amounts = false;     // status.retryAfterSeconds or status.remainder of a claim
  bool sees_first = false;      // decisions need only the first claims that wait, and sums of the others
  /// Pure. It returns an error if the spec or the state cannot be understood, if the plugin broke its contract
  /// (Errc::plugin_incompatible), if it took too long (Errc::timeout), or if it cannot be asked now
  /// (Errc::unavailable).
  std::function<Result<Plan>(const Observation&)> decide;
  FactsDeclaration facts;

  /// Returns whether the kind has the host's spec.lifetime. The host then ends its claims, and watches their Pods.
  [[nodiscard]] bool offers_lifetime() const {
    return mode == Mode::granted && claim_owner == ClaimOwner::pod && !own_lifetime;
  }
  /// Returns whether claims can ask primitives of other namespaces, by spec.namespace.
  [[nodiscard]] bool offers_namespaces() const { return mode != Mode::observed && !own_namespaces; }
  /// Returns whether primitives say in spec.allowedNamespaces which other namespaces may ask or see them.
  [[nodiscard]] bool can_be_shared() const { return !own_namespaces; }
  /// Returns whether namespaces can take turns, by spec.fairness of the primitive.
  [[nodiscard]] bool offers_fairness() const { return mode == Mode::granted && !own_fairness; }
  [[nodiscard]] bool scales() const { return !scale.spec.empty(); }
  [[nodiscard]] bool consumes() const { return use_within > 0; }
  /// Returns whether claims have the host's status.retryAfterSeconds and status.remainder.
  [[nodiscard]] bool offers_amounts() const { return consumes() && !own_amounts; }
  /// Returns whether claims have spec.outcome.
  [[nodiscard]] bool has_outcomes() const { return holders_report || reports_unused_grants; }
  /// Returns "widget.example.com". People can always call the kind so.
  [[nodiscard]] std::string full_name() const { return names.singular + "." + group; }
  /// Returns the shortest name that means this kind, in commands and in labels of Jobs.
  [[nodiscard]] std::string display_name() const { return yields_name ? full_name() : names.singular; }
  [[nodiscard]] std::string group_version() const { return group + "/" + api_version; }
  [[nodiscard]] kube::Resource primitive_resource() const { return {group, api_version, names.plural}; }
  [[nodiscard]] kube::Resource claim_resource() const { return {group, api_version, claim.plural}; }
};

}  // namespace konductor::core
