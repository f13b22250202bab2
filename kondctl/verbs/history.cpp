// `kondctl history`: reads the primitive's current claims, then the stored history and the logs of the operator's Pods,
// or else the files of --from, and prints who held the primitive when. An "export" is a file of --from.
#include "core/history/chunk.hpp"
#include "core/model/primitive.hpp"
#include "kondctl/client/elections.hpp"
#include "kondctl/client/operator_logs.hpp"
#include "kondctl/client/stored_history.hpp"
#include "kondctl/history/collector.hpp"
#include "kondctl/history/log_reader.hpp"
#include "kondctl/os/input_file.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <functional>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr const char* causes_of_empty_log =
    "Usually the log was just rotated, and only a log store has the older lines. Otherwise the operator's --log-level "
    "hides info";

struct CurrentState {
  PresentClaims claims;
  bool is_absent = false;  // the API server says that the object does not exist
};

// Reads the primitive's current claims, which complete the log. A failure is only recorded in the result.
CurrentState read_current_state(Session& session, const HistoryQuery& query, bool has_files) {
  const core::KindDeclaration& kind = *query.kind;
  const kube::Request request = kube::get(kind.primitive_resource(), query.object);
  const std::string operation = fmt::format("get {} {}", kind.display_name(), kube::to_string(query.object));
  // With --from the cluster is optional, so make only one short attempt.
  const kube::MonoTime until = kube::mono_now() + Session::default_timeout;
  const auto object = has_files ? send_once(session, request, operation) : session.send(request, operation, until);
  const bool is_absent = !object && object.error().code == Errc::not_found;
  CurrentState current{{session.client->server_now(), /*claims=*/{}, /*why_unknown=*/{}}, is_absent};
  if (object) {
    if (const auto created = kube::parse_rfc3339(kube::text_at(*object, "metadata.creationTimestamp")))
      current.claims.created = *created;
  }
  if (!object && !current.is_absent) current.claims.why_unknown = object.error().detail;
  if (current.claims.why_unknown || kind.mode != core::Mode::granted) return current;  // no holders to list
  if (has_files) session.console.note("the present holders are those of the cluster at " + session.client->origin());
  const auto list = [&](const std::string& ns) {
    return session.list(kind.claim_resource(), ns, "spec." + kind.primitive_field + "=" + query.object.name,
                        kube::mono_now() + Session::claim_update_timeout);
  };
  // A shared primitive may have holders in other namespaces. If the list of all namespaces fails, the result has the
  // claims of the primitive's own namespace, and `why_unknown` stays set because claims may be missing.
  const bool is_shared = object && core::may_be_held_elsewhere(*object);
  auto listed = list(is_shared ? "" : query.object.ns);
  if (!listed) current.claims.why_unknown = listed.error().detail;
  if (!listed && is_shared) listed = list(query.object.ns);
  if (!listed) return current;
  for (const nlohmann::json& item : *listed) {
    auto claim = core::parse_claim(item, kind);
    if (claim && claim->spec.primitive == query.object) current.claims.claims.push_back(std::move(*claim));
  }
  return current;
}

using ChunkConsumer = std::function<bool(std::string_view)>;

enum class LogContent { history, unreadable_history, no_history };

Result<LogContent> collect_log(HistoryCollector& collector, Console& console, const std::string& name,
                               const std::function<Result<void>(const ChunkConsumer&)>& read) {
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
  if (!fed) return std::unexpected(fed.error());
  if (!ended) return std::unexpected(ended.error());
  if (has_lines) return LogContent::history;
  return reader.has_marker() ? LogContent::unreadable_history : LogContent::no_history;
}

/// Returns a message for each export that has the history in an unreadable form, or an error if none is readable.
Result<std::vector<std::string>> collect_files(HistoryCollector& collector, const HistoryOptions& options,
                                               Console& console) {
  std::vector<std::string> problems;
  for (const std::string& path : options.files) {
    const std::string name = path == "-" ? "standard input" : path;
    if (path == "-" && is_terminal(StandardFile::input))
      console.note("reading the log from the terminal; Ctrl-D ends it");
    const auto read = collect_log(collector, console, name, std::bind_front(read_in_pieces, path));
    if (!read) return std::unexpected(Error{Errc::bad_config, fmt::format("--from: {} {}", name, read.error().detail)});
    if (*read == LogContent::unreadable_history)
      problems.push_back(
          fmt::format("{} has the history, but not as whole JSON objects: kondctl cannot read YAML, logfmt, or a table "
                      "with a column for each field",
                      name));
  }
  if (collector.has_lines()) return problems;
  if (!problems.empty()) return std::unexpected(Error{Errc::bad_config, "--from: " + problems.front()});
  return std::unexpected(
      Error{Errc::bad_config,
            fmt::format("--from: no readable line has the field {}: export whole lines of the operator's log. {}",
                        core::history_marker, causes_of_empty_log)});
}

Result<void> collect_chunks(HistoryCollector& collector, Session& session, const core::KindDeclaration& kind) {
  for (const auto series : {core::HistorySeries::main, core::HistorySeries::ungranted}) {
    LogReader reader([&](core::HistoryLine&& line) {
      if (series == core::HistorySeries::ungranted) line.recording.clear();
      collector.add(std::move(line));
    });
    const auto read = read_history_chunks(session, core::series_name(kind, series), [&](const nlohmann::json& chunk) {
      const auto fed =
          core::lines_of_chunk(chunk).and_then([&](const std::string& lines) { return reader.feed(lines); });
      if (!fed) session.console.note(fed.error().detail);
    });
    reader.finish();
    collector.end_log(/*is_live=*/false);
    if (!read) return read;
  }
  return {};
}

/// Returns a message for each log that could not be read. Returns an error if none could, and the collector is empty.
Result<std::vector<std::string>> collect_pods(HistoryCollector& collector, Session& session,
                                              const Result<std::vector<OperatorLog>>& found) {
  if (!found || found->empty()) {
    const Error error = found ? no_operator_log() : found.error();
    if (!collector.has_lines()) return std::unexpected(error);
    return std::vector{error.detail};
  }
  const std::vector<OperatorLog>& logs = *found;
  std::vector<std::string> problems;
  std::size_t failures = 0;
  for (const OperatorLog& log : logs) {
    const auto read = collect_log(collector, session.console, "pod " + log.pod.name, [&](const ChunkConsumer& consume) {
      return read_operator_log(session, log, consume);
    });
    collector.end_log(/*is_live=*/read && log.is_running);
    if (collector.is_too_large()) break;
    if (read) continue;
    ++failures;
    if (failures == logs.size() && !collector.has_lines()) return std::unexpected(read.error());
    // A log that may be gone counts like the log of a deleted Pod, and is not reported as a problem. If its container
    // was the leader, the other logs show a gap.
    if (log.may_be_gone) {
      session.console.detail(read.error().detail);
    } else if (!std::ranges::contains(problems, read.error().detail)) {
      problems.push_back(read.error().detail);
    }
  }
  if (collector.has_lines()) return problems;
  if (std::ranges::all_of(logs, &OperatorLog::may_be_gone)) {
    problems.emplace_back("the operator's Pods have ended, and their logs are gone");
  } else {
    problems.push_back(fmt::format("the operator's logs have no history. {}", causes_of_empty_log));
  }
  return problems;
}

void print_export_commands(Console& console) {
  console.lines("--from reads what these commands export from Cloud Logging, CloudWatch, Azure Monitor and Loki:",
                export_commands(operator_namespace()));
}

Error too_many_rows(const HistoryQuery& query) {
  return {Errc::bad_config,
          fmt::format("the answer has more than {} claims: narrow it with --since{} or --holder. If you did, sort "
                      "the log by time",
                      HistoryCollector::max_rows, query.is_summary ? "" : ", --at")};
}

ExitCode print_history_report(Console& console, Format format, const HistoryQuery& query, const HistoryReport& result,
                              const CurrentState& current) {
  // A plugin may consume units although its kind does not declare it, so --summary is checked again here.
  if (query.is_summary && std::ranges::contains(result.rows, HistoryRow::State::consumed, &HistoryRow::state))
    return report(console, summary_refusal(*query.kind));
  console.print(is_structured(format) ? to_text(as_json(result), format) : as_text(result, format == Format::wide));
  if (!current.is_absent || result.is_mentioned || !result.rows.empty()) return ExitCode::done;
  return report(console, {Errc::not_found, fmt::format("{} {} does not exist, and the history does not mention it",
                                                       query.kind->display_name(), kube::to_string(query.object))});
}

}  // namespace

ExitCode history(const HistoryOptions& options, const GlobalOptions& global,
                 std::span<const core::KindDeclaration> kinds, Console& console, kube::MonoTime started) {
  auto query = parse_history_query(options.object, options, kinds, kube::wall_now());
  if (!query) return report(console, query.error());
  const bool has_files = !options.files.empty();
  // With --from the cluster is optional: the command continues without a session, and never prompts for a login.
  const auto prompts = has_files ? Session::Prompts::never : Session::Prompts::allowed;
  const auto session = Session::open(global, no_action, console, started, prompts);
  if (!session && !has_files) return report(console, session.error());
  if (query->object.ns.empty()) query->object.ns = session ? (*session)->ns() : global.ns;
  if (query->object.ns.empty()) query->object.ns = "default";
  Result<std::vector<OperatorLog>> logs = std::vector<OperatorLog>{};
  if (!has_files) {
    (*session)->log_in();
    logs = find_operator_logs(**session);
  }
  // The stored history can make up for a missing permission, but not for an API server that does not respond.
  if (!logs && logs.error().code != Errc::forbidden) return report(console, logs.error());
  CurrentState current;
  if (session) {
    current = read_current_state(**session, *query, has_files);
  } else {
    current.claims = {kube::wall_now(), /*claims=*/{}, /*why_unknown=*/session.error().detail};
  }
  HistoryCollector collector(*query);
  // The chunks come first, so that the logs have each line that was not stored yet.
  const Result<void> stored = has_files ? Result<void>() : collect_chunks(collector, **session, *query->kind);
  auto problems = has_files ? collect_files(collector, options, console) : collect_pods(collector, **session, logs);
  if (!problems && !stored)
    console.note("the history that is stored in the cluster was not read: " + stored.error().detail);
  // `problems` is an error if no log was usable. That error is printed now, so that it comes before the commands.
  const ExitCode code = problems ? ExitCode::done : report(console, problems.error());
  const bool has_unreadable_export = has_files && problems && !problems->empty();
  if (!collector.has_lines() || has_unreadable_export) print_export_commands(console);
  if (!problems) return code;
  if (collector.is_too_large()) return report(console, too_many_rows(*query));
  HistoryReport result = std::move(collector).report(current.claims, std::move(*problems));
  result.has_stored_history = !has_files && stored;
  if (!stored) result.why_stored_unread = stored.error().detail;
  return print_history_report(console, global.output, *query, result, current);
}

}  // namespace konductor::kondctl
