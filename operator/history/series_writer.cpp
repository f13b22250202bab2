#include "operator/history/series_writer.hpp"

#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <utility>

// Before its first write, and after each failure, the writer lists the metadata of the series and reads the newest
// chunk. It then appends to that chunk, so a restart adds no object.
namespace konductor::engine {
namespace {

using nlohmann::json;

constexpr int quick_attempts = 4;  // after conflicts, and at shutdown
constexpr auto quick_retry_interval = std::chrono::milliseconds{300};

/// Returns 0 unless the text is a positive number. The type is small, so that no sum of such numbers can overflow.
std::int32_t positive_number(std::string_view text) {
  std::int32_t number = 0;
  const auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return rest == text.data() + text.size() ? std::max(number, 0) : 0;
}

std::int64_t count_of(const json& chunk) {
  return positive_number(kube::annotation_at(chunk, core::chunk_count_annotation));
}

}  // namespace

void SeriesWriter::add(std::string_view line, kube::MonoTime now) {
  pending_.push_back({std::string(line), now + write_interval});
  pending_bytes_ += line.size();
  const bool is_writing = step_ == Step::append || step_ == Step::create;
  while (!is_writing && pending_bytes_ > max_pending_bytes) pop_pending();
}

void SeriesWriter::pop_pending() {
  pending_bytes_ -= pending_.front().text.size();
  pending_.pop_front();
}

void SeriesWriter::stop(kube::MonoTime now) {
  is_stopped_ = true;
  failures_ = 0;
  not_before_ = now;
}

std::optional<kube::MonoTime> SeriesWriter::wake_at() const {
  if (step_ != Step::none || (is_stopped_ && failures_ >= quick_attempts)) return std::nullopt;
  if (has_obsolete_chunk()) return not_before_;
  if (pending_.empty()) return std::nullopt;
  const std::size_t stored_bytes = newest_ ? newest_->lines.size() : 0;
  const bool fills_chunk = stored_bytes + pending_bytes_ > core::chunk_text_bytes;
  return is_stopped_ || fills_chunk ? not_before_ : std::max(not_before_, pending_.front().due);
}

/// The newest chunk does not count. That leaves a margin for lines that were stored twice.
bool SeriesWriter::has_obsolete_chunk() const {
  if (!is_listed_ || counts_.size() < 3) return false;
  return counts_.size() > max_chunks ||
         total_count_ - counts_.begin()->second - counts_.rbegin()->second >= settings_.retained;
}

kube::NamespacedName SeriesWriter::name_of(std::int64_t number) const {
  return {settings_.ns, fmt::format("{}-{:06}", settings_.series, number)};
}

std::optional<kube::Request> SeriesWriter::next(kube::MonoTime now) {
  if (const auto due = wake_at(); !due || *due > now) return std::nullopt;
  if (!is_listed_) {
    step_ = Step::list;
    kube::ListOptions options;
    options.label_selector = fmt::format("{}={}", core::series_label, settings_.series);
    options.limit = 0;
    options.metadata_only = true;
    return kube::list(core::chunk_resource(), settings_.ns, options);
  }
  if (!newest_) {
    step_ = Step::read;
    return kube::get(core::chunk_resource(), name_of(counts_.rbegin()->first));
  }
  // A delete that keeps failing must not keep the lines from being written.
  const bool writes_first = !pending_.empty() && (failures_ > 0 || is_stopped_);
  if (writes_first || !has_obsolete_chunk()) return write();
  step_ = Step::remove;
  return kube::delete_object(core::chunk_resource(), name_of(counts_.begin()->first), {});
}

kube::Request SeriesWriter::write() {
  const auto has_room = [](const Chunk& chunk, const Line& line) {
    return chunk.lines.empty() || chunk.lines.size() + line.text.size() <= core::chunk_text_bytes;
  };
  const bool appends = !newest_->resource_version.empty() && has_room(*newest_, pending_.front());
  written_ = appends ? *newest_ : Chunk{newest_->number + 1};
  written_lines_ = 0;
  for (const Line& line : pending_) {
    if (!has_room(written_, line)) break;
    written_.lines += line.text;
    if (core::counts_for_retention(line.text, settings_.mode)) ++written_.count;
    ++written_lines_;
  }
  const kube::NamespacedName name = name_of(written_.number);
  json chunk = {{"spec", core::chunk_spec(written_.lines)}};
  chunk["metadata"]["annotations"][core::chunk_count_annotation] = std::to_string(written_.count);
  kube::Request request;
  if (appends) {
    step_ = Step::append;
    chunk["metadata"]["resourceVersion"] = written_.resource_version;
    request = kube::merge_patch(core::chunk_resource(), name, chunk);
  } else {
    step_ = Step::create;
    chunk["apiVersion"] = fmt::format("{}/{}", core::api_group, core::api_version);
    chunk["kind"] = core::chunk_kind;
    chunk["metadata"]["name"] = name.name;
    chunk["metadata"]["labels"][core::series_label] = settings_.series;
    request = kube::create(core::chunk_resource(), name.ns, chunk);
  }
  request.accept = kube::get_metadata(core::chunk_resource(), name).accept;  // the response need not repeat the lines
  return request;
}

Result<void> SeriesWriter::on_response(const Result<kube::Response>& response, kube::MonoTime now) {
  const Step step = std::exchange(step_, Step::none);
  const auto body = kube::parse_response(response, fmt::format("store the history in {} in namespace {}",
                                                               to_string(core::chunk_resource()), settings_.ns));
  const bool was_deleted = step == Step::remove && !body && body.error().code == Errc::not_found;
  if (!body && !was_deleted) return fail(step, body.error(), now);
  switch (step) {
    case Step::list: take_list(*body); break;
    case Step::read: take_newest(*body); break;
    case Step::append:
    case Step::create: take_written(*body); break;
    case Step::remove:
      total_count_ -= counts_.begin()->second;
      counts_.erase(counts_.begin());
      break;
    case Step::none: break;
  }
  return {};
}

void SeriesWriter::set_count(std::int64_t number, std::int64_t count) {
  total_count_ += count - std::exchange(counts_[number], count);
}

void SeriesWriter::take_list(const json& list) {
  is_listed_ = true;
  counts_.clear();
  total_count_ = 0;
  if (const json* items = kube::find_field(list, "items"); items != nullptr && items->is_array()) {
    for (const json& chunk : *items) {
      const std::string_view name = kube::text_at(chunk, "metadata.name");
      const std::int64_t number = positive_number(name.substr(name.rfind('-') + 1));
      if (name == name_of(number).name) set_count(number, count_of(chunk));
    }
  }
  newest_.reset();
  // An object that has lost its label is not in the list, but still occupies its name.
  if (counts_.empty() || counts_.rbegin()->first < occupied_) newest_ = Chunk{occupied_};
}

void SeriesWriter::take_newest(const json& chunk) {
  newest_ = Chunk{counts_.rbegin()->first};
  auto lines = core::lines_of_chunk(chunk);
  if (!lines) return;  // the next write begins a new chunk
  newest_ = {newest_->number, kube::text_at(chunk, "metadata.resourceVersion"), std::move(*lines), count_of(chunk)};
  // A write may have succeeded although its response was lost.
  while (!pending_.empty() && newest_->lines.contains(pending_.front().text)) pop_pending();
}

void SeriesWriter::take_written(const json& chunk) {
  for (std::size_t line = 0; line < written_lines_; ++line) pop_pending();
  written_.resource_version = kube::text_at(chunk, "metadata.resourceVersion");
  set_count(written_.number, written_.count);
  newest_ = std::exchange(written_, {});
  failures_ = 0;
}

Result<void> SeriesWriter::fail(Step step, const Error& error, kube::MonoTime now) {
  is_listed_ = false;
  ++failures_;
  if (error.code == Errc::already_exists) occupied_ = written_.number;
  const bool is_gone = error.code == Errc::not_found && (step == Step::read || step == Step::append);
  const bool has_lost_race = error.code == Errc::conflict || error.code == Errc::already_exists || is_gone;
  if (has_lost_race && failures_ < quick_attempts) return {};
  if (is_stopped_ && !is_retryable(error.code)) failures_ = quick_attempts;
  not_before_ = now + (is_stopped_ ? kube::Duration{quick_retry_interval} : retry_interval);
  return std::unexpected(error);
}

}  // namespace konductor::engine
