#pragma once

#include "tests/support/kind_bench.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace konductor::test {

/// Widget w of namespace `shared`. `from` is the value of spec.allowedNamespaces.from; empty: the field is absent.
inline nlohmann::json shared_widget(const std::string& from, const Widget& widget = {}) {
  auto made = widget.object();
  made["metadata"]["namespace"] = "shared";
  if (!from.empty()) made["spec"]["allowedNamespaces"] = {{"from", from}};
  return made;
}

/// A ticket of namespace `ns` that asks the widget of namespace `shared`.
inline nlohmann::json asks_shared(const Ticket& ticket) {
  auto made = ticket.object();
  made["spec"]["namespace"] = "shared";
  return made;
}

struct SharedStart {
  std::vector<std::string> namespaces = {"ns"};  // those that the watch shows
  std::vector<std::string> pods = {};            // UIDs of the Pods that run in namespace `ns`
  std::uint64_t rv = 110;                        // of the lists
  core::KindDeclaration kind = widgets();
};

/// An operator and a server that answers each request: the server has at most one widget, in namespace `shared`.
struct SharedWorld {
  SharedWorld(const nlohmann::json& with, const std::vector<nlohmann::json>& asked, const SharedStart& start = {})
      : bench(start.kind), widget(with), pods(start.pods), rv(start.rv + 100) {
    for (const auto& ticket : asked) tickets[ticket["metadata"]["name"].get<std::string>()] = ticket;
    bench.start({.widgets = with.is_null() ? std::vector<nlohmann::json>{} : std::vector<nlohmann::json>(1, with),
                 .tickets = asked,
                 .pods = start.pods,
                 .rv = start.rv,
                 .namespaces = start.namespaces});
    began = bench.now.mono;
  }

  /// Lets this time pass, and answers everything.
  void run(kube::Duration time) {
    const auto end = bench.now.mono + time;
    while (bench.now.mono < end)
      for (const auto& out : bench.work_within(end - bench.now.mono)) answer(out);
    for (auto sent = bench.work(); !sent.empty(); sent = bench.work())
      for (const auto& out : sent) answer(out);
  }

  /// Somebody changes the widget's spec.
  void edit(const nlohmann::json& spec) {
    const nlohmann::json change = {{"metadata", {{"generation", ++generation}}}, {"spec", spec}};
    widget = patched(widget, change.dump(), ++rv);
    bench.widget(widget);
  }

  /// Somebody deletes the ticket.
  void remove(const std::string& name) {
    bench.ticket_gone(tickets.at(name), ++rv);
    tickets.erase(name);
  }

  [[nodiscard]] std::string phase(const std::string& name) const {
    return tickets.at(name)["status"]["phase"].get<std::string>();
  }

  void answer(const engine::Outgoing& out) {
    const auto what = about(out);
    const std::string of_ticket = "tickets/";
    if (const auto at = what.find(of_ticket); at != std::string::npos) {
      const auto begin = at + of_ticket.size();
      const auto name = what.substr(begin, what.find('/', begin) - begin);
      const auto since = std::chrono::duration_cast<std::chrono::milliseconds>(bench.now.mono - began);
      const bool is_removal = what.starts_with("DELETE");
      story.push_back(std::to_string(since.count()) + " " + (is_removal ? what : news(out)));
      if (is_removal) {
        bench.answer(out, tickets[name]);
        tickets.erase(name);
      } else {
        tickets[name] = bench.store(out, tickets[name], ++rv);
      }
    } else if (what.starts_with("PATCH")) {
      if (const auto names = pending_of(out); !names.empty() && names[0] != "no ledger") recorded = names.back();
      widget = bench.store(out, widget, ++rv);
    } else if (what == "LIST pods") {
      auto running = nlohmann::json::array();
      for (const auto& uid : pods) running.push_back(pod(uid, 50));
      bench.answer(out, page_of(running, std::to_string(rv)));
    } else if (what.ends_with("/api/v1/namespaces/ns")) {
      nlohmann::json ns = {{"metadata", {{"name", "ns"}}}};
      if (is_deleted) ns["metadata"]["deletionTimestamp"] = "2024-01-01T00:00:00Z";
      bench.answer(out, ns);
    } else if (what.ends_with("tickets")) {
      auto all = nlohmann::json::array();
      for (const auto& [name, ticket] : tickets) all.push_back(ticket);
      bench.answer(out, page_of(all, std::to_string(++rv)));
    } else if (widget.is_null()) {
      bench.not_found(out);
    } else {
      bench.answer(out, widget);
    }
  }

  KindBench bench;
  nlohmann::json widget;
  std::map<std::string, nlohmann::json> tickets;
  std::vector<std::string> story;  // "250 a Pending Reason": the writes on tickets, with the time in milliseconds
  std::string recorded;            // the last ticket whose grant was recorded
  std::vector<std::string> pods;   // UIDs of the Pods that run in namespace `ns`
  bool is_deleted = false;         // namespace `ns` is being deleted
  kube::MonoTime began{};
  std::uint64_t rv;
  int generation = 1;
};

}  // namespace konductor::test
