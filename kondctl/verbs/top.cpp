#include "kondctl/os/full_screen.hpp"
#include "kondctl/verbs/graph_verbs.hpp"
#include "kondctl/verbs/output.hpp"
#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/views/top_frame.hpp"

#include <optional>
#include <utility>

namespace konductor::kondctl {
namespace {

class LiveTop {
 public:
  LiveTop(Session& session, Inventory inventory, TopState state)
      : session_(session),
        state_(std::move(state)),
        survey_(session, std::move(inventory), Survey::Mode::live,
                {.changed = [this] { on_change(); },
                 .failed = [this](const Error& error) { survey_.finish(report(session_.console, error)); },
                 .ticked = [this] { draw(); }}) {}

  ExitCode run() { return survey_.run(); }

 private:
  // The screen opens with the first graph, so that errors before it stay on the terminal.
  void on_change() {
    graph_ = Graph();  // free the old graph first, so that the new one reuses its memory
    graph_ = build_graph(survey_.inventory(), Workers::involved, session_.client->server_now());
    survey_.notify_at(graph_.valid_until);
    // Select the first row explicitly, so that the selection stays on it when the order changes.
    if (state_.selected.empty()) state_ = apply_key(std::move(state_), {Key::Kind::home}, graph_, /*page=*/0);
    if (!screen_)
      screen_.emplace(session_.io.get_executor(),
                      FullScreen::Hooks{.on_input = [this](std::string_view bytes) { on_keys(bytes); },
                                        .exposed = [this] { draw(); },
                                        .closed = [this] { survey_.finish(ExitCode::terminated); }});
    draw();
  }

  void on_keys(std::string_view bytes) {
    // PgUp and PgDn move by half of the window less two rows, but at least by one row.
    const std::size_t page = std::max<std::size_t>(window_size().rows / 2, 3) - 2;
    for (const Key key : parse_keys(bytes)) state_ = apply_key(std::move(state_), key, graph_, page);
    if (state_.quits) return survey_.finish(ExitCode::done);
    draw();
  }

  // `screen_` exists here, because the survey calls `ticked` only after the first on_change().
  void draw() {
    const auto [rows, columns] = window_size();
    screen_->show(top_frame({graph_, survey_.stale(), session_.client->server_now()}, state_, Window{rows, columns},
                            session_.global.colours));
  }

  Session& session_;
  TopState state_;
  Graph graph_;
  std::optional<FullScreen> screen_;
  Survey survey_;
};

}  // namespace

ExitCode top(Session& session, const TopOptions& options, const Catalogue& catalogue) {
  TopState state;
  state.filter = options.filter;
  if (!options.once && FullScreen::is_possible())
    return LiveTop(session, live_inventory_for(session, options.scope, catalogue), std::move(state)).run();
  return survey_once(session, inventory_for(session, options.scope, catalogue), [&](const Inventory& inventory) {
    const kube::WallTime now = session.client->server_now();
    const Graph graph = build_graph(inventory, Workers::involved, now);
    std::string text;
    for (const std::string& line : top_frame({graph, std::nullopt, now}, state, std::nullopt, session.global.colours))
      text += line + "\n";
    session.console.print(text);
    return ExitCode::done;
  });
}

}  // namespace konductor::kondctl
