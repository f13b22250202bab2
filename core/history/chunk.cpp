#include "core/history/chunk.hpp"

#include "core/history/gzip.hpp"
#include "core/history/history_line.hpp"
#include "kube/values/base64.hpp"
#include "kube/values/json_fields.hpp"

#include <boost/crc.hpp>
#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

// A line can be searched for `"name":` without parsing it, because the quotes within its values are escaped.
namespace konductor::core {
namespace {

constexpr std::size_t max_plural_size = 40;                    // a label's value has at most 63 characters
constexpr std::size_t max_read_bytes = 16 * chunk_text_bytes;  // a later release may write larger chunks

bool has_event(std::string_view line, HistoryEvent event) {
  return line.contains(fmt::format(R"("{}":"{}")", history_marker, to_string(event)));
}

}  // namespace

kube::Resource chunk_resource() {
  return {api_group, api_version, "historychunks"};
}

std::string series_name(const KindDeclaration& kind, HistorySeries series) {
  std::string name = kind.names.plural;
  if (kind.group != api_group || name.size() > max_plural_size) {
    const std::string full_name = name + "." + kind.group;
    boost::crc_32_type hash;
    hash.process_bytes(full_name.data(), full_name.size());
    name = fmt::format("{}-{:08x}", name.substr(0, max_plural_size), hash.checksum());
  }
  return series == HistorySeries::main ? name : name + ".ungranted";
}

bool has_grant(std::string_view fields) {
  return fields.contains(R"("grantedAt":)");
}

HistorySeries series_of_line(std::string_view line) {
  return !has_grant(line) && has_event(line, HistoryEvent::ended) ? HistorySeries::ungranted : HistorySeries::main;
}

bool counts_for_retention(std::string_view line, Mode mode) {
  if (line.contains(R"("repeated":)")) return false;
  if (series_of_line(line) == HistorySeries::ungranted) return true;
  if (mode != Mode::granted) return has_event(line, HistoryEvent::opened);
  return has_event(line, HistoryEvent::granted) || has_event(line, HistoryEvent::consumed);
}

nlohmann::json chunk_spec(std::string_view lines) {
  return {{"lines", kube::encode_base64(gzip(lines))}};
}

Result<std::string> lines_of_chunk(const nlohmann::json& chunk) {
  const auto bytes = kube::decode_base64(kube::text_at(chunk, "spec.lines"));
  if (auto lines = gunzip(bytes.value_or(""), max_read_bytes)) return std::move(*lines);
  return std::unexpected(Error{
      Errc::invalid, fmt::format("{} {}/{} is damaged, so its lines were left out", chunk_kind,
                                 kube::text_at(chunk, "metadata.namespace"), kube::text_at(chunk, "metadata.name"))});
}

}  // namespace konductor::core
