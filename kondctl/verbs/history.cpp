#include "kondctl/verbs/history.hpp"

#include "core/model/primitive.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/client/operator_logs.hpp"
#include "kondctl/history/collector.hpp"
#include "kondctl/history/log_reader.hpp"
#include "kondctl/os/input_file.hpp"
#include "kondctl/verbs/output.hpp"
#include "kube/os/clock.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <functional>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr const char* causes_of_empty_log =
    "Usually the log was just rotated, and only a log store has the older lines. Otherwise the operator's --log-level "
    "hides info, or its release is 0.3 or older";

struct PresentState {
  PresentClaims claims;
  bool is_absent = false;  // the API server says that the object does not exist
};

PresentState read_present(Session& session, const HistoryQuery& query, bool has_files) {
  const core::KindDeclaration& kind = *query.kind;
  const kube::Request request = kube::get(kind.primitive_resource(), query.object);
  const std::string doing = fmt::format("get {} {}", kind.display_name(), kube::to_string(query.object));
  // With an export the cluster is optional, so nobody should wait for it.

  const auto object = has_files ? ask_once(session, request, doing)
                                : session.ask(request, doing, kube::mono_now() + Session::for_objects);
  PresentState present{{session.client->server_now(), {}, {}}, !object && object.error().code == Errc::not_found};
  if (!object && !present.is_absent) present.claims.why_unknown = object.error().detail;
  if (!present.claims.why_unknown.empty() || kind.mode != core::Mode::granted) return present;
  if (has_files) session.console.note("the present holders are those of the cluster at " + session.client->origin());
  const auto list = [&](const std::string& ns) {
    return session.list(kind.claim_resource(), ns, "spec." + kind.primitive_field + "=" + query.object.name,
                        kube::mono_now() + Session::for_claims);
  };
  const bool is_shared = object && core::may_be_held_elsewhere(*object);
  auto listed = list(is_shared ? "" : query.object.ns);
  if (!listed) present.claims.why_unknown = listed.error().detail;
  if (!listed && is_shared) listed = list(query.object.ns);
  if (!listed) return present;
  for (const nlohmann::json& item : *listed) {
    auto claim = core::parse_claim(item, kind);
    if (claim && claim->spec.primitive == query.object) present.claims.claims.push_back(std::move(*claim));
  }
  return present;
}

using TakePiece = std::function<bool(std::string_view)>;

enum class LogContent { history, unreadable_history, no_history };

/// Gives the collector the lines of one log. `read` calls its argument with each piece.
Result<LogContent> collect_log(HistoryCollector& collector, Console& console, const std::string& name,
                               const std::function<Result<void>(const TakePiece&)>& read) {
  bool has_lines = false;
  LogReader reader([&](core::HistoryLine&& line) {
    has_lines = true;
    collector.add(std::move(line));
  });
  Result<void> fed;
  Result<void> ended = read([&](std::string_view bytes) {
    fed = reader.feed(bytes);
    return fed && !collector.is_too_large();
  });
  if (const auto lines = reader.finish(); lines > 0 && !collector.is_too_large())
    console.note(fmt::format("{}: cut or malformed lines of the history were left out: {}", name, lines));
  if (!fed) return fed.error();
  if (!ended) return ended.error();
  if (has_lines) return LogContent::history;
  return reader.has_marker() ? LogContent::unreadable_history : LogContent::no_history;
}

/// Returns a sentence for each export that has the history in an unreadable form, or an error if none is readable.
Result<std::vector<std::string>> collect_files(HistoryCollector& collector, const HistoryOptions& options,
                                               Console& console) {
  std::vector<std::string> unread;
  for (const std::string& path : options.files) {
    const std::string name = path == "-" ? "standard input" : path;
    if (path == "-" && is_terminal(StandardFile::input))
      console.note("reading the log from the terminal; Ctrl-D ends it");
    const auto read = collect_log(collector, console, name, std::bind_front(read_in_pieces, path));
    if (!read) return Error{Errc::bad_config, fmt::format("--from: {} {}", name, read.error().detail)};
    if (*read == LogContent::unreadable_history)
      unread.push_back(
          fmt::format("{} has the history, but not as whole JSON objects: kondctl cannot read YAML, logfmt, or a table "
                      "with a column for each field",
                      name));
  }
  if (collector.has_lines()) return unread;
  if (!unread.empty()) return Error{Errc::bad_config, "--from: " + unread.front()};
  return Error{Errc::bad_config,
               fmt::format("--from: no readable line has the field {}: export whole lines of the operator's log. {}",
                           core::history_marker, causes_of_empty_log)};
}

/// Returns a sentence for each log that could not be read, or an error if none could.
Result<std::vector<std::string>> collect_pods(HistoryCollector& collector, Session& session,
                                              const std::vector<OperatorLog>& logs) {
  std::vector<std::string> unread;
  std::size_t failures = 0;
  for (const OperatorLog& log : logs) {
    const auto read = collect_log(collector, session.console, "pod " + log.pod.name,
                                  [&](const TakePiece& take) { return read_operator_log(session, log, take); });
    collector.end_log(read && log.is_running);
    if (collector.is_too_large()) break;
    if (read) continue;
    if (++failures == logs.size() && !collector.has_lines()) return read.error();
    // Such a log is like that of a deleted Pod: if its container has led, the other logs show a gap.
    if (log.may_be_gone) {
      session.console.detail(read.error().detail);
    } else {
      unread.push_back(read.error().detail);
    }
  }
  if (collector.has_lines()) return unread;
  unread.emplace_back(std::ranges::all_of(logs, &OperatorLog::may_be_gone)
                          ? "the operator's Pods have ended, and their logs are gone"
                          : fmt::format("the operator's logs have no history. {}", causes_of_empty_log));
  return unread;
}

void say_how_to_export(Console& console) {
  console.lines("--from reads what these commands export from Cloud Logging, CloudWatch, Azure Monitor and Loki:",
                export_commands(operator_namespace()));
}

Error too_many_rows() {
  return {Errc::bad_config,
          fmt::format("the answer has more than {} claims: narrow it with --since, --at or --holder. If you did, sort "
                      "the log by time",
                      HistoryCollector::max_rows)};
}

}  // namespace

ExitCode history(const HistoryOptions& options, const GlobalOptions& global,
                 std::span<const core::KindDeclaration> kinds, Console& console, kube::MonoTime started) {
  auto query = parse_history_query(options.object, options, kinds, kube::wall_now());
  if (!query) return report(console, query.error());
  const bool has_files = !options.files.empty();
  const auto session =
      Session::open(global, no_action, console, started, has_files ? Session::Asks::nothing : Session::Asks::the_user);
  if (!session && !has_files) return report(console, session.error());
  if (query->object.ns.empty()) query->object.ns = session ? (*session)->ns() : global.ns;
  if (query->object.ns.empty()) query->object.ns = "default";
  if (!has_files) (*session)->log_in();
  const auto logs = has_files ? std::vector<OperatorLog>{} : find_operator_logs(**session);
  if (!logs) return report(console, logs.error());
  const PresentState present = session ? read_present(**session, *query, has_files)
                                       : PresentState{{kube::wall_now(), {}, session.error().detail}};
  HistoryCollector collector(*query);
  auto unread = has_files ? collect_files(collector, options, console) : collect_pods(collector, **session, *logs);
  const ExitCode code = unread ? ExitCode::done : report(console, unread.error());
  if (!collector.has_lines() || (has_files && unread && !unread->empty())) say_how_to_export(console);
  if (!unread) return code;
  if (collector.is_too_large()) return report(console, too_many_rows());
  const HistoryReport answer = std::move(collector).report(present.claims, std::move(*unread));
  const Format format = global.output;
  console.print(format == Format::json || format == Format::yaml ? to_text(as_json(answer), format)
                                                                 : as_text(answer, format == Format::wide));
  if (!present.is_absent || answer.is_mentioned || !answer.rows.empty()) return ExitCode::done;
  return report(console, {Errc::not_found, fmt::format("{} {} does not exist, and the log does not mention it",
                                                       query->kind->display_name(), kube::to_string(query->object))});
}

}  // namespace konductor::kondctl
