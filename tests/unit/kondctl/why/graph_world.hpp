#pragma once

#include "kondctl/why/graph/build.hpp"

#include <nlohmann/json.hpp>

#include <deque>
#include <string>
#include <vector>

namespace konductor::kondctl::test {

/// The namespace `team` as a viewer's watches would show it. A widget serves its tickets in order, up to spec.size. Its
/// message is spec.notice, for 5 s. A mobile waits for the Jobs of spec.threads. Objects can be changed through the
/// results, until graph() is called.
class GraphWorld {
 public:
  nlohmann::json& widget(const std::string& name, int size);
  nlohmann::json& mobile(const std::string& name, const std::vector<std::string>& jobs);
  /// A shop is open from the hour `from` until the hour `to` of each spec.period, by default a day, for spec.hoursLeft.
  /// With spec.silent, its plugin states nothing.
  nlohmann::json& shop(const std::string& name, int from, int to);
  nlohmann::json& visits(const std::string& who, const std::string& shop);  // a claim that waits
  /// `who` is "pod/NAME", "job/NAME" or the name of a holder.
  nlohmann::json& holds(const std::string& who, const std::string& widget, int size = 1);
  nlohmann::json& waits(const std::string& who, const std::string& widget, int size = 1);
  /// A Job with `needs` is suspended, and `konductor jobs` has seen it. Others are running.
  nlohmann::json& job(const std::string& name, const std::string& needs = {});
  nlohmann::json& pod(const std::string& name, const std::string& of_job = {});
  /// It has the default strategy, and its controller has begun to replace its Pods.
  nlohmann::json& deployment(const std::string& name, int replicas);
  nlohmann::json& cronjob(const std::string& name);
  /// The Event that says why a Job has no Pod.
  nlohmann::json& refusal(const std::string& of_job, const std::string& message);
  nlohmann::json& election(const std::string& name, const std::string& renewed);
  void forbid(const std::string& plural) { forbidden_.push_back(plural); }

  [[nodiscard]] Inventory inventory() const;
  [[nodiscard]] Graph graph() const;
  /// Returns the text of `why`, or its error. An empty object stands for the namespace.
  [[nodiscard]] std::string why(const std::string& object) const;
  [[nodiscard]] std::vector<std::string> reasons(const std::string& object) const;

  static const Catalogue& catalogue();
  /// How many claims the widget's plugin has seen, in all decisions of this process.
  static inline std::size_t claims_decided = 0;

 private:
  nlohmann::json& add(const std::string& plural, const std::string& name);

  std::deque<std::pair<std::string, nlohmann::json>> objects_;
  std::vector<std::string> forbidden_;
};

}  // namespace konductor::kondctl::test
