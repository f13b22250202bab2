#include "core/history/gzip.hpp"

#include <boost/beast/zlib/deflate_stream.hpp>
#include <boost/beast/zlib/inflate_stream.hpp>
#include <boost/crc.hpp>

#include <cstdint>

// Beast has the algorithm DEFLATE, but not the header and the trailer of gzip.
namespace konductor::core {
namespace {

namespace zlib = boost::beast::zlib;

constexpr std::string_view gzip_header{"\x1f\x8b\x08\0\0\0\0\0\0\xff", 10};
constexpr std::size_t fixed_header_size = 4;  // the time and the system that follow may have any value
constexpr std::size_t number_size = 4;
constexpr std::size_t trailer_size = 2 * number_size;
constexpr int compression_level = 3;  // the operator compresses in its event loop, and higher levels save little

/// Returns the checksum and the length, each with its lowest byte first.
std::string trailer_of(std::string_view text) {
  boost::crc_32_type crc;
  crc.process_bytes(text.data(), text.size());
  std::string trailer;
  for (const std::uint32_t number : {crc.checksum(), static_cast<std::uint32_t>(text.size())})
    for (std::size_t byte = 0; byte < number_size; ++byte) trailer += static_cast<char>(number >> (8 * byte));
  return trailer;
}

zlib::z_params between(std::string_view input, std::string& output) {
  zlib::z_params buffers{};
  buffers.next_in = input.data();
  buffers.avail_in = input.size();
  buffers.next_out = output.data();
  buffers.avail_out = output.size();
  return buffers;
}

}  // namespace

std::string gzip(std::string_view text) {
  zlib::deflate_stream stream;
  stream.reset(compression_level, /*windowBits=*/15, /*memLevel=*/8, zlib::Strategy::normal);
  std::string deflated(zlib::deflate_upper_bound(text.size()), '\0');
  zlib::z_params buffers = between(text, deflated);
  boost::system::error_code end_of_stream;  // nothing can fail, because the output has room for the worst case
  stream.write(buffers, zlib::Flush::finish, end_of_stream);
  deflated.resize(buffers.total_out);
  return std::string(gzip_header) + deflated + trailer_of(text);
}

std::optional<std::string> gunzip(std::string_view bytes, std::size_t max_size) {
  if (bytes.size() < gzip_header.size() + trailer_size || !bytes.starts_with(gzip_header.substr(0, fixed_header_size)))
    return std::nullopt;
  std::size_t size = 0;
  for (std::size_t from_end = 1; from_end <= number_size; ++from_end)
    size = (size << 8U) | static_cast<unsigned char>(bytes[bytes.size() - from_end]);
  if (size > max_size) return std::nullopt;
  std::string text(size, '\0');
  zlib::z_params buffers = between(bytes.substr(gzip_header.size()), text);
  boost::system::error_code ignored;  // the checksum shows each failure
  zlib::inflate_stream().write(buffers, zlib::Flush::sync, ignored);
  if (!bytes.ends_with(trailer_of(text))) return std::nullopt;
  return text;
}

}  // namespace konductor::core
