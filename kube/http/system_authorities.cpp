#include "kube/http/system_authorities.hpp"

#include "kube/http/pem.hpp"
#include "kube/values/base64.hpp"

#include <openssl/err.h>
#include <openssl/x509.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <sstream>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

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

/// `directories` has colons between them. Links within one directory are left out, because their targets are listed.
std::vector<std::string> files_in_directories(const std::string& directories) {
  std::vector<std::string> files;
  std::istringstream list(directories);
  for (std::string directory; std::getline(list, directory, ':');) {
    std::error_code failed;
    for (fs::directory_iterator at(directory, failed); !failed && at != fs::directory_iterator();
         at.increment(failed)) {
      std::error_code no_link;
      const fs::path target = fs::read_symlink(at->path(), no_link);
      if (no_link || target.has_parent_path()) files.push_back(at->path().string());
    }
  }
  return files;
}

void add_certificate(X509_STORE* store, const std::string& base64) {
  const std::string der = decode_base64(base64).value_or("");
  const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
  X509* const certificate = d2i_X509(nullptr, &bytes, static_cast<long>(der.size()));
  if (certificate != nullptr) X509_STORE_add_cert(store, certificate);
  X509_free(certificate);
}

}  // namespace

void add_system_authorities(X509_STORE* store, const Environment& environment) {
  const std::string named_file = environment.variable("SSL_CERT_FILE").value_or("");
  const std::string named_directories = environment.variable("SSL_CERT_DIR").value_or("");

  X509_STORE_load_path(store, named_directories.empty() ? X509_get_default_cert_dir() : named_directories.c_str());
  const std::string of_openssl = named_file.empty() ? X509_get_default_cert_file() : named_file;
  // Most certificates are in several files, and each is parsed only once.
  std::set<std::string> added;
  if (X509_STORE_load_file(store, of_openssl.c_str()) == 1) {
    for (std::string& certificate : certificates_of_file(of_openssl, environment)) added.insert(std::move(certificate));
  }

  auto files = files_in_directories(named_directories.empty() ? system_directories : named_directories);
  if (named_file.empty()) {
    std::error_code ignored;
    const auto bundle =
        std::ranges::find_if(system_bundles, [&ignored](const char* path) { return fs::exists(path, ignored); });
    if (bundle != system_bundles.end()) files.emplace_back(*bundle);
  } else {
    files.push_back(named_file);  // OpenSSL refuses the whole file if one block is broken
  }
  for (const std::string& file : files) {
    for (const std::string& certificate : certificates_of_file(file, environment))
      if (added.insert(certificate).second) add_certificate(store, certificate);
  }
  ERR_clear_error();
}

}  // namespace konductor::kube
