#include "os/write_file.hpp"

#include <cerrno>
#include <fstream>

namespace konductor::io {

std::error_code write_file(const std::string& path, std::string_view text) {
  errno = 0;
  std::ofstream out(path, std::ios::binary | std::ios::trunc);
  out << text;
  out.flush();
  if (out.good()) return {};
  return {errno == 0 ? EIO : errno, std::generic_category()};
}

}  // namespace konductor::io
