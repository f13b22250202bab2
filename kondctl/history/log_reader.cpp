#include "kondctl/history/log_reader.hpp"

#include "kube/values/text.hpp"

#include <konductor/detail/json_scanner.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr std::size_t signature_size = 4;
constexpr std::size_t max_prefix_bytes = 48;  // "2024-01-15T10:30:00.123456789+00:00 stderr F "

/// Returns the command that unpacks a file with this start, or an empty string.
std::string_view unpacker_of(std::string_view start) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 5> formats{{{"\x1f\x8b", "zcat"},
                                                                                  {"\x28\xb5\x2f\xfd", "zstdcat"},
                                                                                  {"\3757zX", "xzcat"},
                                                                                  {"BZh", "bzcat"},
                                                                                  {"PK\3\4", "unzip -p"}}};
  for (const auto& [signature, command] : formats)
    if (start.starts_with(signature)) return command;
  return {};
}

}  // namespace

std::string export_commands(const std::string& ns) {
  return fmt::format(
      "  gcloud logging read 'resource.labels.namespace_name=\"{0}\" resource.labels.container_name=\"konductor\"' "
      "--freshness=7d --format=json\n"
      "  aws logs filter-log-events --log-group-name /aws/containerinsights/CLUSTER/application --filter-pattern "
      "'{{ $.kubernetes.namespace_name = \"{0}\" && $.kubernetes.container_name = \"konductor\" }}' --output json\n"
      "  az monitor log-analytics query -w WORKSPACE --analytics-query 'ContainerLogV2 | where PodNamespace == \"{0}\" "
      "and ContainerName == \"konductor\" | project tostring(LogMessage)' -o json\n"
      "  logcli query --since=168h --limit=0 -o raw '{{namespace=\"{0}\", container=\"konductor\"}}'\n",
      kube::visible(ns));
}

Result<void> LogReader::feed(std::string_view bytes) {
  if (encoding_ == Encoding::utf8) {
    read_text(bytes);
    return {};
  }
  undecoded_ += bytes;
  if (encoding_ == Encoding::unknown) {
    if (undecoded_.size() < signature_size) return {};
    if (const auto command = unpacker_of(undecoded_); !command.empty())
      return std::unexpected(
          Error{Errc::bad_config, fmt::format("is compressed: use `{} FILE | kondctl history ... --from -`", command)});
    // Windows PowerShell writes UTF-16. Without a byte order mark, each character of ASCII has one zero byte.
    const auto has_zeros = [this](std::size_t at) {
      return undecoded_[at] == 0 && undecoded_[at + 2] == 0 && undecoded_[1 - at] != 0;
    };
    if (undecoded_.starts_with("\xff\xfe") || has_zeros(/*at=*/1)) {
      encoding_ = Encoding::utf16_little;
    } else if (undecoded_.starts_with("\xfe\xff") || has_zeros(/*at=*/0)) {
      encoding_ = Encoding::utf16_big;
    } else {
      encoding_ = Encoding::utf8;
    }
  }
  if (encoding_ == Encoding::utf8) {
    read_text(std::exchange(undecoded_, {}));
  } else {
    read_text(from_utf16());
  }
  return {};
}

std::uint64_t LogReader::finish() {
  scanner_.finish();
  return scanner_.unreadable();
}

/// Takes all whole characters out of `undecoded_`.
std::string LogReader::from_utf16() {
  const std::size_t high = encoding_ == Encoding::utf16_big ? 0 : 1;
  const auto unit_at = [&](std::size_t at) -> char32_t {
    return (char32_t{static_cast<unsigned char>(undecoded_[at + high])} << 8U) |
           static_cast<unsigned char>(undecoded_[at + 1 - high]);
  };
  std::string text;
  std::size_t at = 0;
  for (; at + 2 <= undecoded_.size(); at += 2) {
    char32_t code = unit_at(at);
    if ((code & 0xfc00U) == 0xd800) {  // the first half of a surrogate pair
      if (at + 4 > undecoded_.size()) break;
      if (const char32_t second = unit_at(at + 2); (second & 0xfc00U) == 0xdc00) {
        code = 0x10000 + ((code & 0x3ffU) << 10U) + (second & 0x3ffU);
        at += 2;
      }
    }
    plugin::detail::append_utf8(text, code);
  }
  undecoded_.erase(0, at);
  return text;
}

/// Passes UTF-8 text to the scanner. It removes the container runtime's prefix from each line, and joins the parts of a
/// partial line by leaving out the line break between them.
void LogReader::read_text(std::string_view text) {
  if (!has_marker_) {
    tail_.append(text);
    has_marker_ = tail_.contains(core::history_marker);
    tail_.erase(0, tail_.size() - std::min(tail_.size(), core::history_marker.size()));
  }
  while (!text.empty()) {
    if (is_in_prefix_) {
      read_prefix(text.front());
      text.remove_prefix(1);
      continue;
    }
    const std::size_t end = text.find('\n');
    if (end == std::string_view::npos) return scanner_.feed(text);
    scanner_.feed(text.substr(0, is_partial_ ? end : end + 1));
    text.remove_prefix(end + 1);
    is_in_prefix_ = true;
  }
}

/// A line of a container runtime's log file begins with "TIME STREAM TAG ". With the tag P the next line continues it.
void LogReader::read_prefix(char next) {
  prefix_ += next;
  is_partial_ = next == ' ' && (prefix_.ends_with(" stderr P ") || prefix_.ends_with(" stdout P "));
  const bool is_full = next == ' ' && (prefix_.ends_with(" stderr F ") || prefix_.ends_with(" stdout F "));
  if (!is_partial_ && !is_full) {
    const bool may_become_prefix =
        next != '\n' && next != '{' && kube::is_digit(prefix_.front()) && prefix_.size() < max_prefix_bytes;
    if (may_become_prefix) return;
    scanner_.feed(prefix_);  // it was ordinary text
  }
  prefix_.clear();
  is_in_prefix_ = next == '\n';
}

}  // namespace konductor::kondctl
