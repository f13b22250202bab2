#pragma once

#include "core/model/command.hpp"
#include "core/model/plan.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/error.hpp"
#include "kube/values/resource.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

namespace konductor::core {

inline constexpr const char* api_group = "sync.konductor.io";  // of kinds that declare none
inline constexpr const char* api_version = "v1";

inline constexpr std::size_t max_identity_bytes = 253;  // of a value in a claim's identity_field

struct Names {
  std::string kind;
  std::string plural;
  std::string singular;
  std::string short_name;
};

/// What a kind does with claims.
enum class Mode {
  granted,  // grants them, as a lock does
  counted,  // only counts them, and opens when there are enough
  observed  // has none: the primitive observes other objects
};
enum class ClaimOwner { pod, primitive };      // the object that a claim ends with
enum class ResourceRole { primitive, claim };  // selects one of a kind's two CRDs

/// A field of a claim that the plugin reads in its decisions. `path` has dots, as in "spec.mode".
struct FieldDeclaration {
  std::string path;
  ValueType type = ValueType::string;
  std::vector<std::string> choices = {};  // the enum of a string's schema; empty: it has none
};

/// A resource type that the kind's decisions read.
struct ObservedType {
  std::string group;
  std::string plural;
};

/// A validation rule of a CRD, as a CEL expression, and the message with which the API server refuses a violation.
struct RuleDeclaration {
  ResourceRole role = ResourceRole::primitive;
  std::string rule;
  std::string message;
};

/// An entry of additionalPrinterColumns in a CRD.
struct ColumnDeclaration {
  ResourceRole role = ResourceRole::primitive;
  int priority = 0;  // above 0: only shown with `-o wide`
  std::string name;
  std::string type;
  std::string json_path;
  std::string description;
};

/// The paths of the scale subresource's integers, such as "spec.size". Both are empty if the kind has no scale.
struct ScalePaths {
  std::string spec;
  std::string status;
};

/// The fields of a primitive's status that say when a wait for it ends. A wait succeeds in the *open phase*, and fails
/// in the *failed phase*. The condition that explains such a phase has the name of the phase as its type. A wait for a
/// round succeeds when `served_round_field` has reached that round, whatever the phase is.
struct WaitDeclaration {
  std::string open_phase;  // empty: clients cannot wait for this kind
  std::string failed_phase;
  std::string rounds_field;        // in the primitive's spec: whether it opens repeatedly; empty: never
  std::string round_field;         // in a claim's spec
  std::string served_round_field;  // in the primitive's status
  bool follows_spec = false;       // the phase is stale after a change of the spec
};

/// How `konductor jobs` creates a primitive from a Job's annotation. The fields are in the primitive's spec.
struct ForJobDeclaration {
  std::string word;  // the annotation's name, without the API group; empty: not supported
  std::string list_field;
  std::string item_field;  // in each element of the list
  std::string job_field;
};

/// How the host asks the plugin to describe a primitive (facts.hpp), and the words for messages about the result.
struct FactsDeclaration {
  /// Pure; empty if the kind states no facts. Its errors are those of KindDeclaration::decide.
  std::function<Result<Facts>(const FactsInput&)> describe;
  std::string phases;      // all phases of the primitive, separated by blanks
  std::string value_word;  // the noun for a value that clients can wait for; empty: there is none
  std::string limit_word = "limit";
};

/// The advice for a user who passes a flag that the kind does not have.
struct FlagHint {
  std::string flag;    // without the dashes
  std::string advice;  // complete sentences on one line
};

/// What kondctl tells a user who types a word that the kind does not have.
struct HintsDeclaration {
  std::vector<std::string> synonyms;  // what other tools call this kind, in lower case
  std::vector<FlagHint> flags;
};

/// All that the host knows of one kind, copied from its plugin. A kind has up to two CRDs: that of its primitives, and
/// that of their claims.
struct KindDeclaration {
  std::string plugin_name;
  std::string plugin_version;
  std::uint32_t min_host_minor = 0;  // minor version of the ABI that the plugin needs
  Mode mode = Mode::granted;
  ClaimOwner claim_owner = ClaimOwner::pod;
  std::string description;
  std::string claim_description;
  Names names;
  Names claim;              // all empty if mode is observed
  std::string spec_schema;  // each *_schema is the plugin's part of a CRD, as JSON
  std::string status_schema;
  std::string claim_spec_schema;
  std::string claim_status_schema;
  std::string primitive_field;                 // in a claim's spec: the name of its primitive
  std::string units_field;                     // empty: each claim is one unit
  std::vector<FieldDeclaration> claim_fields;  // the fields of claims that decide() reads
  std::vector<RuleDeclaration> rules;
  std::vector<ColumnDeclaration> columns;
  std::vector<CommandDeclaration> commands;
  std::vector<std::string> dropped_verbs;  // if `min_host_minor` is 0: the verbs whose Action ABI 1.0 lacks
  std::vector<ObservedType> observes;
  ScalePaths scale;
  std::string participant_field;  // in a claim's spec: whom it counts for; empty: each claim counts by itself
  WaitDeclaration wait;
  std::string since_field;  // in the primitive's spec: the time from which it counts; may be empty
  ForJobDeclaration for_job;
  std::string group = api_group;
  bool yields_name = false;            // a kind of another group took this singular first
  std::string identity_field;          // in a claim's spec: its key, or *identity*; empty: claims have no keys
  std::string given_word;              // the noun for the value that a grant carries; empty: grants carry none
  std::int64_t use_within = 0;         // microseconds until a consumed grant expires; 0: grants are held
  bool holders_report = false;         // holders report how their work has ended, in spec.outcome
  bool always_waits = false;           // kondctl waits for the grant even without --wait
  bool reports_unused_grants = false;  // holders report a grant that they release before any work began
  bool orders_work = false;            // newer work displaces older work with the same key; see WorkAge and Intent
  bool limits_starts = false;          // a Pod may release its held grant once it is ready, while it still runs
  /// The primitive can close again after it has opened, and grants only in its open phase. While it is closed, work
  /// that needs it holds and requests nothing else.
  bool closes = false;
  bool can_yield_name = false;   // the kind gets `yields_name` if any kind of another group has its singular
  bool counts_failures = false;  // the host counts the holders that fail in a row: see Failures
  bool pauses = false;           // its primitives can have a Pause
  /// The host adds some fields to all CRDs. An own_* flag is true if the plugin declares a field of that name itself.
  /// The field is then the plugin's, and the host ignores it.
  bool own_priority = false;         // spec.priority of the primitive
  bool own_successor = false;        // spec.successor of a claim
  bool own_lifetime = false;         // spec.lifetime of either, or status.lifetime of a claim
  bool own_not_ready = false;        // status.notReady of the primitive
  bool own_fairness = false;         // spec.fairness of the primitive
  bool own_namespaces = false;       // spec.allowedNamespaces, or spec.namespace or status.primitiveUID of a claim
  bool own_amounts = false;          // status.retryAfterSeconds or status.remainder of a claim
  bool sees_first = false;           // decide() needs only the head of the queue: see decide_on_first()
  bool sees_each_partition = false;  // with `sees_first`: it needs the head of each partition
  /// The plugin's policy, a pure function. It fails if the spec or the state is invalid, or if the plugin breaks its
  /// contract (Errc::plugin_incompatible), takes too long (Errc::timeout) or cannot be called now (Errc::unavailable).
  std::function<Result<Plan>(const Observation&)> decide;
  FactsDeclaration facts;
  HintsDeclaration hints;

  /// Returns whether the kind has the host's spec.lifetime. The host then ends its claims, and watches their Pods.
  [[nodiscard]] bool offers_lifetime() const {
    return mode == Mode::granted && claim_owner == ClaimOwner::pod && !own_lifetime;
  }
  /// Returns whether claims can use primitives of other namespaces, by spec.namespace.
  [[nodiscard]] bool offers_namespaces() const { return mode != Mode::observed && !own_namespaces; }
  /// Returns whether primitives have the host's spec.allowedNamespaces.
  [[nodiscard]] bool can_be_shared() const { return !own_namespaces; }
  /// Returns whether primitives have the host's spec.fairness, by which namespaces take turns.
  [[nodiscard]] bool offers_fairness() const { return mode == Mode::granted && !own_fairness; }
  [[nodiscard]] bool scales() const { return !scale.spec.empty(); }
  /// Returns whether a grant uses its units up, as with a rate, instead of holding them until a release. Such a
  /// *consumed* grant cannot be given back, and expires unless its work starts within `use_within`.
  [[nodiscard]] bool consumes() const { return use_within > 0; }
  /// Returns whether claims have the host's status.retryAfterSeconds and status.remainder.
  [[nodiscard]] bool offers_amounts() const { return consumes() && !own_amounts; }
  /// Returns whether claims can request a Schedule, and have the host's status.schedule.
  [[nodiscard]] bool offers_schedules() const {
    const auto is_up_to = [](const FieldDeclaration& field) {
      return field.path == up_to_path && field.type == ValueType::integer;
    };
    return offers_amounts() && std::ranges::any_of(claim_fields, is_up_to);
  }
  /// Returns whether the plugin records outcomes, and its claims can become Finished.
  [[nodiscard]] bool records_outcomes() const { return holders_report || reports_unused_grants; }
  /// Returns whether only the host reads how a holder's work has ended, and then deletes the claim.
  [[nodiscard]] bool host_takes_outcomes() const { return counts_failures && !holders_report; }
  /// Returns whether claims have spec.outcome.
  [[nodiscard]] bool has_outcome_field() const { return records_outcomes() || counts_failures; }
  /// Returns the unambiguous name, such as "widget.example.com".
  [[nodiscard]] std::string full_name() const { return names.singular + "." + group; }
  /// Returns the shortest unambiguous name of this kind, as commands and labels of Jobs use it.
  [[nodiscard]] std::string display_name() const { return yields_name ? full_name() : names.singular; }
  [[nodiscard]] std::string group_version() const { return group + "/" + api_version; }
  [[nodiscard]] kube::Resource primitive_resource() const { return {group, api_version, names.plural}; }
  [[nodiscard]] kube::Resource claim_resource() const { return {group, api_version, claim.plural}; }
};

}  // namespace konductor::core
