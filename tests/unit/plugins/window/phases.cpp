// For tests in Python. Reads lines "SECONDS SPEC", and prints for each the phase at that time and its next change.
#include "window/codec.hpp"

#include <iostream>

int main() {
  using namespace konductor::window;
  constexpr Time second = 1'000'000;
  std::cout << database_release() << '\n';
  Time now = 0;
  for (std::string json; std::cin >> now && std::getline(std::cin, json);) {
    const auto spec = parse_spec(json);
    if (const auto* error = std::get_if<SpecError>(&spec)) std::cout << error->message << '\n';
    if (const auto* schedule = std::get_if<Schedule>(&spec)) {
      const Phase phase = phase_at(*schedule, now * second);
      std::cout << (phase.is_open ? "Open " : "Closed ") << (phase.until ? *phase.until / second : -1) << '\n';
    }
  }
}
