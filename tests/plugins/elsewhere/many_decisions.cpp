// many_decisions PLUGIN.so COUNT: lets one child process make COUNT decisions on the worlds of `kondctl plugin verify`.
// Fails if the child is replaced, or if a decision is wrong.
#include "core/loader/plugin_process.hpp"
#include "kondctl/verify/decisions.hpp"

#include <cstdint>
#include <filesystem>
#include <iostream>
#include <string>

int main(int argc, char** argv) {
  using namespace konductor;
  const core::MonoClock no_time = [] { return kube::MonoTime{}; };
  if (const auto code = core::serve_if_child(argc, argv, no_time)) return *code;
  if (argc != 3) return 2;
  const std::filesystem::path file = argv[1];
  const auto plugin = core::load_plugin(file, {file.parent_path(), /*trusted=*/true}, no_time);
  std::string fault = plugin ? "" : plugin.error().detail;
  core::PluginRegistry registry;
  if (plugin) registry.loaded.push_back(*plugin);
  core::decide_in_children(registry, {[&fault](const core::PluginWarning& warning) { fault = warning.message; }});
  std::size_t decisions = 0;
  for (std::uint64_t seed = 1; fault.empty() && decisions < std::stoul(argv[2]); ++seed) {
    const auto report = kondctl::verify::check_decisions(registry.kinds().front(), seed);
    decisions += report.decisions;
    if (fault.empty()) fault = report.worlds == 0 ? "no spec is understood" : report.fault.value_or("");
  }
  std::cout << decisions << " decisions: " << (fault.empty() ? "no child was replaced" : fault) << "\n";
  return fault.empty() ? 0 : 1;
}
