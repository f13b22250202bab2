#pragma once

#include "kube/values/error.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string>

namespace konductor::kube {

/// How far a list has come that the API server gives page by page. All pages show the state of the first one. If the
/// server no longer has that state, it answers with Errc::expired, and the list has to begin again.
///
/// The server limits a page by its number of objects, not by bytes. So the sender gives up a page that is larger than
/// max_response_bytes(), and the list asks for fewer objects. Such a list must not name resourceVersion 0: the server's
/// watch cache then ignores the limit.
class PagedList {
 public:
  /// Each page has up to `page_size` objects, or up to `size_after_restart` once the list has begun again. 0: all
  /// objects come in one page.
  explicit PagedList(int page_size, int size_after_restart = 0)
      : page_size_(page_size), size_after_restart_(size_after_restart) {}

  /// Sets the size and the continue token of the page that is requested next.
  void set_next_page(ListOptions& options) const;
  /// Takes a page. Returns false if its continue token is the one that was sent to get it, which would never end.
  /// `bytes` is the size of the answer, by which reduced pages grow again. 0: it is not known.
  [[nodiscard]] bool take(const nlohmann::json& page, std::size_t bytes = 0);
  /// Takes the error that came instead of a page. Returns true if the page was too large and can be smaller. The caller
  /// then keeps the pages that it has, and requests the next one.
  [[nodiscard]] bool reduce_after(const Error& error);
  /// Takes the error that came instead of a page. Returns true if the list begins again. The caller then drops the
  /// pages that it has, and requests the next one. A list begins again only once.
  [[nodiscard]] bool restart_after(const Error& error);
  /// Returns a new list of the same objects. It knows how many of them fit on a page.
  [[nodiscard]] PagedList again() const;

  /// Returns true after the first page and before the last one.
  [[nodiscard]] bool has_more() const { return !continue_token_.empty(); }
  /// Returns the resourceVersion of the first page. All pages together show the objects at this version.
  [[nodiscard]] const std::string& version() const { return version_; }

 private:
  [[nodiscard]] int next_size() const;

  int page_size_;
  int size_after_restart_;
  int fitting_ = 0;  // how many objects are expected to fit on a page; 0: no page was too large
  bool restarted_ = false;
  std::string continue_token_;
  std::string version_;
};

}  // namespace konductor::kube
