#include "jobs/workloads/workload_rows.hpp"

#include "kube/values/names.hpp"
#include "kube/values/selector_text.hpp"
#include "kube/values/text.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <initializer_list>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

// A row describes one type of workload: which field suspends it, how to see that it has finished, and how to find its
// Pods. docs/frameworks/own-types.md explains each key.
//
// No read_*() function returns early after an error. RowField::refuse() records only the first error of the row, and
// append_rows() then discards the type that was read.
namespace konductor::jobs {
namespace {

using YAML::Node;

/// Limits the rows of a table and the elements of each list, so that YAML aliases cannot multiply the work.
constexpr std::size_t max_elements = 100;
constexpr std::size_t max_documents = 1000;
constexpr std::size_t max_string_bytes = 317;  // the longest valid label key

/// Lets documents_of() count the YAML documents without building them.
class IgnoredEvents final : public YAML::EventHandler {
  using Mark = YAML::Mark;
  using Anchor = YAML::anchor_t;
  using Style = YAML::EmitterStyle::value;
  void OnDocumentStart(const Mark& /*at*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const Mark& /*at*/, Anchor /*anchor*/) override {}
  void OnAlias(const Mark& /*at*/, Anchor /*anchor*/) override {}
  void OnScalar(const Mark& /*at*/, const std::string& /*tag*/, Anchor /*anchor*/,
                const std::string& /*text*/) override {}
  void OnSequenceStart(const Mark& /*at*/, const std::string& /*tag*/, Anchor /*anchor*/, Style /*style*/) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(const Mark& /*at*/, const std::string& /*tag*/, Anchor /*anchor*/, Style /*style*/) override {}
  void OnMapEnd() override {}
};

Result<std::vector<Node>> documents_of(const std::string& yaml) {
  try {
    // After a stray comma yaml-cpp finds empty documents without end, and LoadAll() would fill the memory with them.
    std::istringstream stream(yaml);
    YAML::Parser parser(stream);
    IgnoredEvents ignored;
    for (std::size_t count = 1; parser.HandleNextDocument(ignored); ++count)
      if (count > max_documents)
        return std::unexpected(
            Error{Errc::bad_config, fmt::format("it has a stray comma, or more than {} documents", max_documents)});
    return YAML::LoadAll(yaml);
  } catch (const YAML::Exception& error) {
    return std::unexpected(Error{
        Errc::bad_config, fmt::format("line {} is not YAML: {}", error.mark.line + 1, kube::one_line(error.msg))});
  }
}

bool is_label_key(std::string_view text) {
  return !kube::find_label_key_problem(text);
}

struct Form {  // a check of a string, and its description for error messages
  bool (*fits)(std::string_view);
  const char* name;
};
constexpr Form any_text{kube::is_text, "a string"};
constexpr Form a_kind{kube::is_kind_name, "a kind such as Workflow"};
constexpr Form a_path{kube::is_dotted_path, "a path such as spec.suspend"};
constexpr Form a_label{is_label_key, "the key of a label"};
constexpr Form a_field_manager{kube::is_label_word, "a name such as trainer"};
constexpr Form a_label_value{kube::is_label_word, "the value of a label"};

/// A YAML node in a row, with its path for error messages. Reading never fails: the first error goes into a string that
/// all fields of the row share, and the reader returns an empty value.
class RowField {
 public:
  RowField(const Node& node, std::string path, std::string& error)
      : node_(node), path_(std::move(path)), error_(&error) {}

  [[nodiscard]] bool exists() const { return node_.IsDefined() && !node_.IsNull(); }

  void refuse(std::string_view why) const {
    if (error_->empty()) *error_ = fmt::format("{} {}", path_.empty() ? "it" : path_, why);
  }

  [[nodiscard]] RowField operator[](const std::string& key) const {
    const std::string path_prefix = path_.empty() ? "" : path_ + ".";
    return {exists() && node_.IsMap() ? node_[key] : Node(), path_prefix + kube::one_line(key), *error_};
  }

  [[nodiscard]] std::set<std::string> keys() const {
    std::set<std::string> all;
    if (!exists()) return all;
    if (!node_.IsMap() || node_.size() > max_elements) refuse("must be a mapping of a few keys");
    if (!error_->empty()) return all;
    for (const auto& entry : node_) {
      const std::string key = entry.first.Scalar().substr(0, max_string_bytes + 1);
      if (!all.insert(key).second) refuse(fmt::format("has the key {} twice", kube::quoted(key)));
    }
    return all;
  }

  void allow(std::initializer_list<std::string_view> known) const {  // refuses any other key
    for (const auto& key : keys())
      if (!std::ranges::contains(known, key))
        refuse(fmt::format("has the unknown key {}. The keys are: {}", kube::quoted(key), fmt::join(known, ", ")));
  }

  /// Returns the elements of a list. A single value counts as a list of one.
  [[nodiscard]] std::vector<RowField> elements() const {
    if (!exists() || !error_->empty()) return {};
    if (!node_.IsSequence()) return {*this};
    if (node_.size() > max_elements) refuse(fmt::format("has more than {} elements", max_elements));
    std::vector<RowField> all;
    for (std::size_t i = 0; i < node_.size() && error_->empty(); ++i)
      all.emplace_back(node_[i], fmt::format("{}[{}]", path_, i), *error_);
    return all;
  }

  [[nodiscard]] std::string text(Form form) const {
    if (!exists())
      refuse(fmt::format("is missing: write {}", form.name));
    else if (!node_.IsScalar() || node_.Scalar().empty() || node_.Scalar().size() > max_string_bytes)
      refuse(fmt::format("must be {} of 1 to {} bytes", form.name, max_string_bytes));
    else if (!form.fits(node_.Scalar()))
      refuse(fmt::format("is {}: write {}", kube::quoted(node_.Scalar()), form.name));
    else
      return node_.Scalar();
    return {};
  }

  [[nodiscard]] std::string optional_text(Form form) const { return exists() ? text(form) : ""; }

  /// Reads a string or a boolean, as kubectl would.
  [[nodiscard]] FieldValue value() const {
    if (!exists()) return {};
    bool flag = false;
    double number = 0;
    const bool is_plain = node_.Tag() != "!";  // yaml-cpp tags a quoted scalar with "!"
    if (is_plain && YAML::convert<bool>::decode(node_, flag)) return flag;
    if (is_plain && YAML::convert<double>::decode(node_, number)) refuse("is a number: write a string, true or false");
    return text(any_text);
  }

  [[nodiscard]] bool flag(bool otherwise) const {
    bool result = otherwise;
    if (exists() && !YAML::convert<bool>::decode(node_, result)) refuse("must be true or false");
    return result;
  }

 private:
  Node node_;
  std::string path_;
  std::string* error_;
};

kube::Resource read_resource(const RowField& field) {
  const std::string text = field.text({kube::is_text, "GROUP/VERSION/PLURAL"});
  std::istringstream parts(text);
  kube::Resource resource;
  std::getline(parts, resource.group, '/');
  std::getline(parts, resource.version, '/');
  std::getline(parts, resource.plural, '\0');  // the rest of the string
  if (!kube::is_dns_name(resource.group) || !kube::is_resource_name(resource.version) ||
      !kube::is_resource_name(resource.plural))
    field.refuse(fmt::format("is {}: write GROUP/VERSION/PLURAL in lower case", kube::quoted(text)));
  return resource;
}

WorkloadType::GracefulCancel read_graceful_cancel(const RowField& field, const WorkloadType::Hold& hold) {
  if (!field.exists()) return {};
  field.allow({"values", "cleanup"});
  WorkloadType::GracefulCancel graceful{{}, field["cleanup"].text(a_path)};
  if (!graceful.cleanup.starts_with("spec.")) field["cleanup"].refuse("must begin with \"spec.\"");
  for (const auto& element : field["values"].elements()) {
    const auto& value = graceful.values.emplace_back(element.text(any_text));
    if (value == hold.value || value == hold.start) element.refuse("must differ from value and start");
  }
  if (graceful.values.empty()) field["values"].refuse("is missing or empty: list the values that run the cleanup");
  if (!std::holds_alternative<std::string>(hold.cancel)) field.refuse("needs a string in hold.cancel");
  return graceful;
}

WorkloadType::Hold read_hold(const RowField& field) {
  if (!field.exists()) field.refuse("is missing: say which field keeps the object from creating Pods");
  field.allow({"path", "value", "start", "cancel", "gracefulCancel", "endsPods"});
  WorkloadType::Hold hold{field["path"].text(a_path), field["value"].value(), field["start"].value(),
                          field["cancel"].value(), field["endsPods"].flag(/*otherwise=*/true)};
  if (!hold.path.starts_with("spec.")) field["path"].refuse("must begin with \"spec.\"");
  if (!field["value"].exists()) field["value"].refuse("is missing: write the value that holds the object");
  // By default the opposite of a boolean starts the object. For a string `start` stays absent, which removes the field.
  if (const auto* flag = std::get_if<bool>(&hold.value); flag != nullptr && !field["start"].exists())
    hold.start = !*flag;
  for (const char* key : {"start", "cancel"})
    if (field[key].exists() && field[key].value().index() != hold.value.index())
      field[key].refuse("must have the same type as the value that holds");
  const bool cancel_equals_start = field["cancel"].exists() && hold.cancel == hold.start;
  if (hold.start == hold.value || hold.cancel == hold.value || cancel_equals_start)
    field.refuse("has the same value twice: value, start and cancel must differ");
  hold.graceful = read_graceful_cancel(field["gracefulCancel"], hold);
  return hold;
}

FieldValue read_status(const RowField& field) {
  const std::string lower = kube::in_lower_case(field.text(any_text));
  for (const char* status : {"True", "False", "Unknown"})
    if (lower == kube::in_lower_case(status)) return std::string(status);
  field.refuse("must be True, False or Unknown");
  return {};
}

MatchRule read_rule(const RowField& field) {
  field.allow({"condition", "label", "path", "in", "ifSet"});
  const auto keys = field.keys();
  if (keys.size() - keys.count("in") - keys.count("ifSet") != 1)
    field.refuse("must have exactly one of the keys condition, label and path");
  const auto values = field["in"].elements();
  MatchRule rule;
  if (keys.contains("condition")) {
    rule = {MatchRule::Source::condition, field["condition"].text(any_text), {}};
    for (const auto& value : values) rule.values.push_back(read_status(value));
    if (!keys.contains("in")) rule.values.emplace_back(std::string("True"));
  } else if (keys.contains("label")) {
    rule = {MatchRule::Source::label, field["label"].text(a_label), {}};
    for (const auto& value : values) rule.values.emplace_back(value.text(a_label_value));
  } else {
    rule = {MatchRule::Source::field, field["path"].text(a_path), {}};
    // For a null in the list, text() records the error that the value is missing.
    for (const auto& value : values) rule.values.push_back(value.exists() ? value.value() : value.text(any_text));
  }
  if (rule.values.empty()) field["in"].refuse("is missing or empty: list the values that count");
  rule.if_set = field["ifSet"].optional_text(a_path);
  return rule;
}

std::vector<MatchRule> read_rules(const RowField& field) {
  std::vector<MatchRule> rules;
  for (const auto& element : field.elements()) rules.push_back(read_rule(element));
  return rules;
}

/// Each `succeeded` value must also be a `finished` value, or the workload would keep its claims forever. Only rules
/// about the same condition, label or field can be compared.
void check_success(const WorkloadType& type, const RowField& field) {
  for (const auto& success : type.succeeded) {
    std::vector<FieldValue> ends;
    for (const auto& end : type.finished)
      if (end.source == success.source && end.name == success.name) ends.append_range(end.values);
    for (const auto& value : success.values)
      if (!ends.empty() && !std::ranges::contains(ends, value))
        field.refuse(
            fmt::format("has the value {}, which finished lacks: add it there", kube::quoted(to_string(value))));
  }
}

std::vector<std::string> read_strings(const RowField& field, Form form) {
  std::vector<std::string> texts;
  for (const auto& element : field.elements()) texts.push_back(element.text(form));
  return texts;
}

/// Reads the kind of another row. Returns null if the field is refused.
std::shared_ptr<const WorkloadType> read_other_type(const RowField& field, std::span<const WorkloadType> earlier,
                                                    std::span<const WorkloadType> others) {
  const auto name = field.text(any_text);
  const auto* type = find_workload_type(name, earlier);
  if (type == nullptr) type = find_workload_type(name, others);
  if (type != nullptr) return std::make_shared<const WorkloadType>(*type);
  field.refuse(fmt::format("is {}: write the kind of a built-in or earlier row", kube::quoted(name)));
  return nullptr;
}

WorkloadType::Pods read_pods(const RowField& field, std::span<const WorkloadType> earlier,
                             std::span<const WorkloadType> others) {
  field.allow({"uidLabel", "nameLabel", "labels", "through", "nested", "count", "notSubmitting"});
  WorkloadType::Pods pods;
  pods.uid_label = field["uidLabel"].optional_text(a_label);
  pods.name_label = field["nameLabel"].optional_text(a_label);
  if (pods.uid_label.empty() && pods.name_label.empty())
    field.refuse("needs uidLabel or nameLabel: a place is free only when no Pod of the object runs");
  for (const auto& key : field["labels"].keys()) {
    if (!is_label_key(key)) field["labels"][key].refuse("is not the key of a label");
    pods.labels[key] = field["labels"][key].text(a_label_value);
  }
  if (!field["through"].optional_text(any_text).empty())
    pods.through = read_other_type(field["through"], earlier, others);
  pods.nested = field["nested"].flag(/*otherwise=*/false);
  pods.not_submitting = read_rules(field["notSubmitting"]);
  const RowField count = field["count"];
  count.allow({"each", "product"});
  pods.count = {count["each"].optional_text(a_path), read_strings(count["product"], a_path)};
  if (count.exists() && pods.count.product.empty()) count["product"].refuse("is missing: list the fields to multiply");
  return pods;
}

WorkloadType read_row(const RowField& row, std::span<const WorkloadType> earlier,
                      std::span<const WorkloadType> others) {
  row.allow({"kind", "resource", "hold", "finished", "succeeded", "failed", "pods", "child", "skipIfLabel", "requires",
             "canRestart", "newSpecIsNewRun", "startedByKueue"});
  WorkloadType type;
  type.kind = row["kind"].text(a_kind);
  type.singular = kube::in_lower_case(type.kind);
  type.resource = read_resource(row["resource"]);
  const bool is_second = std::ranges::any_of(earlier, [&type](const WorkloadType& other) {
    return other.resource.group == type.resource.group &&
           (other.singular == type.singular || other.resource.plural == type.resource.plural);
  });
  if (is_second)
    row.refuse(
        fmt::format("is the second row for {}: an earlier or built-in row of that type is on. Remove one of them",
                    to_string(type.resource)));
  type.hold = read_hold(row["hold"]);
  type.finished = read_rules(row["finished"]);
  if (type.finished.empty())
    row["finished"].refuse("is missing or empty: say which condition, label or field shows the object's end");
  type.succeeded = read_rules(row["succeeded"]);
  check_success(type, row["succeeded"]);
  type.failed = read_rules(row["failed"]);
  type.pods = read_pods(row["pods"], earlier, others);
  if (const RowField child = row["child"]; child.exists()) {
    child.allow({"kind", "fieldManager"});
    type.child = {read_other_type(child["kind"], earlier, others), child["fieldManager"].text(a_field_manager)};
  }
  type.skip_if_label = read_strings(row["skipIfLabel"], a_label);
  type.required = read_rules(row["requires"]);
  const auto is_plain_field = [](const MatchRule& rule) {
    return rule.source == MatchRule::Source::field && rule.if_set.empty();
  };
  if (!std::ranges::all_of(type.required, is_plain_field)) row["requires"].refuse("can only have the keys path and in");
  type.can_restart = row["canRestart"].flag(/*otherwise=*/false);
  type.new_spec_is_new_run = row["newSpecIsNewRun"].flag(/*otherwise=*/false);
  type.started_by_kueue = row["startedByKueue"].flag(/*otherwise=*/true);
  return type;
}

}  // namespace

Result<std::vector<WorkloadType>> append_rows(std::vector<WorkloadType> earlier, const std::string& yaml,
                                              std::span<const WorkloadType> others) {
  const auto documents = documents_of(yaml);
  if (!documents) return std::unexpected(documents.error());
  std::vector<Node> rows;
  for (const auto& document : *documents) {
    if (document.IsSequence()) {
      for (const Node& row : document) rows.push_back(row);
    } else if (!document.IsNull()) {
      rows.push_back(document);
    }
  }
  if (earlier.size() + rows.size() > max_elements)
    return std::unexpected(Error{
        Errc::bad_config, fmt::format("it has {} rows, and at most {} types can be on", rows.size(), max_elements)});
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::string error;
    auto type = read_row({rows[i], "", error}, earlier, others);
    if (!error.empty())
      return std::unexpected(
          Error{Errc::bad_config, fmt::format("row {} (line {}): {}", i + 1, rows[i].Mark().line + 1, error)});
    earlier.push_back(std::move(type));
  }
  return earlier;
}

const WorkloadType* find_workload_type(std::string_view name, std::span<const WorkloadType> types) {
  const std::string lower = kube::in_lower_case(name);
  const auto found = std::ranges::find_if(types, [&lower](const WorkloadType& type) {
    const auto& resource = type.resource;
    return lower == type.singular || lower == resource.plural || lower == type.singular + "." + resource.group ||
           lower == to_string(resource);
  });
  return found == types.end() ? nullptr : &*found;
}

}  // namespace konductor::jobs
