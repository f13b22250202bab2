#include "kube/http/pem.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <fmt/format.h>
#include <utility>

namespace konductor::kube {

namespace {

constexpr std::string_view begin_mark = "-----BEGIN ";
constexpr std::string_view end_mark = "-----END ";
constexpr std::string_view dashes = "-----";
constexpr std::size_t max_listed_labels = 5;
constexpr std::size_t max_label_bytes = 40;

struct Block {
  std::string_view label;
  bool closed = false;  // it has its END line
  bool encrypted = false;
};

std::vector<Block> blocks_of(std::string_view text) {
  std::vector<Block> blocks;
  for (auto at = text.find(begin_mark); at != std::string_view::npos; at = text.find(begin_mark)) {
    text.remove_prefix(at + begin_mark.size());
    Block block;
    block.label = text.substr(0, std::min(text.find(dashes), text.find('\n')));
    const std::string_view inside = text.substr(0, text.find(begin_mark));
    block.closed = inside.contains(std::string(end_mark).append(block.label).append(dashes));
    // PKCS #8 says so in the label. The older format has the line "Proc-Type: 4,ENCRYPTED" inside the block.
    block.encrypted = block.label.starts_with("ENCRYPTED") || inside.contains("ENCRYPTED");
    blocks.push_back(block);
  }
  return blocks;
}

/// Returns the base64 text of each block that starts with `begin`, without white space.
std::vector<std::string> contents_of(std::string_view text, std::string_view begin = begin_mark) {
  std::vector<std::string> contents;
  for (auto at = text.find(begin); at != std::string_view::npos; at = text.find(begin)) {
    text.remove_prefix(at + begin.size());
    text.remove_prefix(std::min(text.find('\n'), text.size()));
    std::string content(text.substr(0, text.find(end_mark)));
    std::erase_if(content, [](char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; });
    if (!content.empty()) contents.push_back(std::move(content));
  }
  return contents;
}

bool is_certificate(std::string_view label) {
  constexpr std::array<std::string_view, 3> labels{"CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE"};
  return std::ranges::contains(labels, label);
}

}  // namespace

std::vector<std::string> certificates_in(std::string_view text) {
  return contents_of(text, "-----BEGIN CERTIFICATE-----");
}

bool share_a_block(std::string_view lhs, std::string_view rhs) {
  const auto known = contents_of(lhs);
  return std::ranges::any_of(contents_of(rhs),
                             [&known](const std::string& content) { return std::ranges::contains(known, content); });
}

std::string pem_blocks(std::string_view text) {
  std::string names;
  std::size_t listed_count = 0;
  const auto blocks = blocks_of(text);
  for (std::size_t i = 0; i < blocks.size();) {
    std::size_t run_end = i;
    while (run_end < blocks.size() && blocks[run_end].label == blocks[i].label) ++run_end;
    if (listed_count == max_listed_labels) return names + ", ...";
    ++listed_count;
    if (!names.empty()) names += ", ";
    if (run_end - i > 1) names += std::to_string(run_end - i) + " x ";
    names += one_line(blocks[i].label, max_label_bytes);
    i = run_end;
  }
  return names;
}

Result<void> check_pem(std::string_view text, PemUse use) {
  const bool wants_key = use == PemUse::key;
  const std::string needed =
      wants_key ? "an unencrypted PRIVATE KEY in PEM form is needed" : "a CERTIFICATE in PEM form is needed";
  const auto blocks = blocks_of(text);
  if (blocks.empty())
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("{} bytes without a -----BEGIN line were found; {}", text.size(), needed)});
  const auto match = std::ranges::find_if(blocks, [wants_key](const Block& block) {
    return wants_key ? block.label.ends_with("PRIVATE KEY") : is_certificate(block.label);
  });
  if (match == blocks.end())
    return std::unexpected(Error{Errc::bad_config, fmt::format("{} was found; {}", pem_blocks(text), needed)});
  if (wants_key && match->encrypted)
    return std::unexpected(Error{Errc::bad_config, "an encrypted private key was found; " + needed});
  if (!match->closed) {
    return std::unexpected(
        Error{Errc::bad_config, fmt::format("a -----BEGIN {}----- without its -----END was found: it is cut short",
                                            one_line(match->label, max_label_bytes))});
  }
  return {};
}

}  // namespace konductor::kube
