#include "kube/http/system_authorities.hpp"

#include "kube/http/pem.hpp"

#include <array>
#include <filesystem>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

namespace konductor::kube {
namespace {

namespace fs = std::filesystem;

// Where Go's crypto/x509 looks on Linux. It reads the first of the bundles, and all of the directories.
constexpr std::array system_bundles{"/etc/ssl/certs/ca-certificates.crt",
                                    "/etc/pki/tls/certs/ca-bundle.crt",
                                    "/etc/ssl/ca-bundle.pem",
                                    "/etc/pki/tls/cacert.pem",
                                    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                                    "/etc/ssl/cert.pem"};
constexpr const char* system_directories = "/etc/ssl/certs:/etc/pki/tls/certs";

/// Reads only regular files, because a pipe could block for ever.
std::vector<std::string> certificates_of_file(const std::string& path, const Environment& environment) {
  std::error_code ignored;
  if (!fs::is_regular_file(path, ignored)) return {};
  const auto text = environment.read_file(path);
  return text ? certificates_in(*text) : std::vector<std::string>{};
}

/// Lists the files in `directories`, which are separated by colons. A link to a file in the same directory is left out,
/// because its target is listed.
std::vector<std::string> files_in_directories(const std::string& directories) {
  std::vector<std::string> files;
  std::istringstream list(directories);
  for (std::string directory; std::getline(list, directory, ':');) {
    std::error_code failed;
    for (fs::directory_iterator at(directory, failed); !failed && at != fs::directory_iterator();
         at.increment(failed)) {
      std::error_code no_link;
      const fs::path target = fs::read_symlink(at->path(), no_link);
      const bool is_link_within_directory = !no_link && !target.has_parent_path();
      if (!is_link_within_directory) files.push_back(at->path().string());
    }
  }
  return files;
}

}  // namespace

std::vector<std::string> system_authorities(const Environment& environment, const std::string& already_loaded_file) {
  const std::string directories = environment.variable("SSL_CERT_DIR").value_or("");
  auto files = files_in_directories(directories.empty() ? system_directories : directories);
  std::string bundle = environment.variable("SSL_CERT_FILE").value_or("");
  for (const char* path : system_bundles) {
    std::error_code ignored;
    if (bundle.empty() && fs::exists(path, ignored)) bundle = path;
  }
  files.push_back(std::move(bundle));

  const auto already_loaded = certificates_of_file(already_loaded_file, environment);
  std::set<std::string> known(already_loaded.begin(), already_loaded.end());
  std::vector<std::string> found;
  for (const std::string& file : files) {
    for (std::string& certificate : certificates_of_file(file, environment)) {
      const bool is_new = known.insert(certificate).second;
      if (is_new) found.push_back(std::move(certificate));
    }
  }
  return found;
}

}  // namespace konductor::kube
