#include "kondctl/commands/view_flags.hpp"

#include "kondctl/commands/flag_value.hpp"

namespace konductor::kondctl {

namespace {

Result<void> take_history_flags(const RawCommandLine& raw, Invocation& invocation) {
  if (invocation.global.output == Format::name) return Error{Errc::bad_config, "history has no -o name: use -o json"};
  const auto typed = [&raw](const char* flag) { return raw.has(flag) ? std::optional(raw.text(flag)) : std::nullopt; };
  invocation.history = {typed("since"), typed("at"), typed("holder"), raw.history.files};
  if (!raw.name.empty()) invocation.topic += "/" + raw.name;
  return {};
}

}  // namespace

Result<void> take_view_flags(const RawCommandLine& raw, Invocation& invocation) {
  using Purpose = Invocation::Purpose;
  const auto mistake = [](const char* text) { return Error{Errc::bad_config, text, 0}; };
  const Format format = invocation.global.output;
  if (raw.purpose == Purpose::history) return take_history_flags(raw, invocation);
  invocation.view = raw.view;
  if (raw.view.waiting && raw.watch)
    return mistake("--waiting cannot be used with --watch: `kondctl top` shows the queues live");
  if (raw.purpose == Purpose::why && format == Format::name) return mistake("why has no -o name: use -o json");
  if (raw.purpose == Purpose::why && raw.all_namespaces && !raw.topic.empty())
    return mistake("-A cannot be used with an object: use -n to select its namespace");
  if ((raw.purpose == Purpose::top || raw.purpose == Purpose::dashboard) && format != Format::table &&
      format != Format::wide)
    return mistake("this command has no other output format: use `kondctl status --waiting -o json`");
  if (raw.purpose == Purpose::why && !raw.name.empty()) invocation.topic += "/" + raw.name;
  if (!raw.has("port")) return {};
  const auto port = parse_integer_flag("port", raw.text("port"), {0, 65535});
  if (!port) return port.error();
  invocation.view.port = static_cast<std::uint16_t>(*port);
  return {};
}

}  // namespace konductor::kondctl
