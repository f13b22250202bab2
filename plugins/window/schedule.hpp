#pragma once

#include "window/ranges.hpp"
#include "window/zones.hpp"

#include <optional>
#include <string>
#include <vector>

namespace konductor::window {

struct Override {
  bool is_open = false;
  std::optional<Time> until;  // absent: it applies until somebody removes it
  std::string note;
  bool operator==(const Override&) const = default;
};

/// A Window's spec and state. The Window is open whenever the local clock shows a time that is in `open` and not in
/// `closed`. So a range in the hour that daylight saving time skips does not occur, and one in the repeated hour occurs
/// twice.
struct Schedule {
  const Zone* zone = nullptr;
  std::vector<Range> open;
  std::vector<Range> closed;
  std::optional<Override> overridden;
  std::optional<Override> freeze;    // the last closing override, which applies again when `overridden` has expired
  std::vector<std::string> remarks;  // on the parts of the spec that their author may misunderstand
};

/// What a Window is at one time.
struct Phase {
  bool is_open = false;
  bool is_overridden = false;
  bool awaits_user = false;             // the phase stays until somebody removes the override
  std::optional<Time> until;            // when `is_open` changes; absent: it never does
  std::optional<Time> end_of_override;  // the phase may stay the same then, but its cause changes
};

/// Returns the freeze that the state must have for the spec's override. An opening with an end keeps `stored`. So does
/// a shorter freeze if `stored` has another note, because two people then have their own reasons.
[[nodiscard]] std::optional<Override> freeze_under(const std::optional<Override>& overridden,
                                                   const std::optional<Override>& stored);

/// Returns the override that applies at this time, or null if the ranges apply.
[[nodiscard]] const Override* override_at(const Schedule& schedule, Time time);

[[nodiscard]] Phase phase_at(const Schedule& schedule, Time now);

/// The words of the Window's owner on why it has its phase.
struct Note {
  std::string text;           // may be empty
  std::optional<Time> until;  // another note may apply then, although the phase stays
};

/// Returns the note of the override, or of the range in `closed` that prevents the next opening.
[[nodiscard]] Note note_at(const Schedule& schedule, const Phase& phase, Time now);

}  // namespace konductor::window
