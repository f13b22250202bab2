#include "kondctl/commands/view_flags.hpp"

#include "kondctl/commands/flag_value.hpp"

namespace konductor::kondctl {

Result<void> take_view_flags(const RawCommandLine& raw, Invocation& invocation) {
  const auto invalid = [](const char* text) { return Error{Errc::bad_config, text}; };
  const auto given = [&raw](const char* flag) { return raw.has(flag) ? std::optional(raw.text(flag)) : std::nullopt; };
  const Format format = invocation.global.output;
  const GraphScope scope{raw.all_namespaces, raw.type_files};
  const std::string object = raw.name.empty() ? raw.topic : raw.topic + "/" + raw.name;
  if (raw.waiting) {  // `status --waiting`; the caller sets the target if a kind is named
    if (raw.watch)
      return std::unexpected(invalid("--waiting cannot be used with --watch: `kondctl top` shows the queues live"));
    invocation.options = WaitingListOptions{scope, /*target=*/{}};
  } else if (raw.purpose == Purpose::overview) {
    invocation.options = OverviewOptions{raw.all_namespaces, raw.watch};
  } else if (raw.purpose == Purpose::history) {
    if (format == Format::name) return std::unexpected(invalid("history has no -o name: use -o json"));
    invocation.options =
        HistoryOptions{given("since"), given("at"), given("holder"), raw.log_files, object, raw.summary};
  } else if (raw.purpose == Purpose::why) {
    if (format == Format::name) return std::unexpected(invalid("why has no -o name: use -o json"));
    if (raw.all_namespaces && !raw.topic.empty())
      return std::unexpected(invalid("-A cannot be used with an object: use -n to select its namespace"));
    invocation.options = WhyOptions{scope, object};
  } else if (format != Format::table && format != Format::wide) {
    return std::unexpected(invalid("this command has no other output format: use `kondctl status --waiting -o json`"));
  } else if (raw.purpose == Purpose::top) {
    invocation.options = TopOptions{scope, raw.once, raw.filter};
  } else {
    const auto port = parse_integer_flag("port", given("port").value_or("0"), {.minimum = 0, .maximum = 65535});
    if (!port) return std::unexpected(port.error());
    invocation.options = DashboardOptions{scope, static_cast<std::uint16_t>(*port)};
  }
  return {};
}

}  // namespace konductor::kondctl
