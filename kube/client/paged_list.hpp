#pragma once

#include "kube/values/error.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string>

namespace konductor::kube {

/// The progress of a paginated list. All pages show the state at the first page. If the server has compacted that
/// state, the next page fails with Errc::expired, and the list must restart.
///
/// The server limits a page by objects, not by bytes. So the transport aborts a page over max_response_bytes(), and
/// this class then requests fewer objects. Do not list with resourceVersion 0: the watch cache then ignores the limit.
class PagedList {
 public:
  /// A page has up to `page_size` objects, or `size_after_restart` once the list has expired. 0: no pagination.
  explicit PagedList(int page_size, int size_after_restart = 0)
      : page_size_(page_size), size_after_restart_(size_after_restart) {}

  /// Sets the size and the continue token of the page that is requested next.
  void set_next_page(ListOptions& options) const;
  /// Records a received page. Returns false if the server repeated the continue token, so that the list would never
  /// end. `bytes` is the size of the response, or 0 if unknown. A reduced page size grows again after small responses.
  [[nodiscard]] bool take(const nlohmann::json& page, std::size_t bytes = 0);
  /// Call this when a page has failed. Returns true if the page was too large and the page size was reduced. The caller
  /// then keeps its pages, and requests the next one.
  [[nodiscard]] bool reduce_after(const Error& error);
  /// Call this when a page has failed. Returns true if the list has expired and restarts, which it does only once. The
  /// caller then drops its pages, and requests the first one.
  [[nodiscard]] bool restart_after(const Error& error);
  /// Returns a new list of the same objects, which keeps the reduced page size.
  [[nodiscard]] PagedList again() const;

  /// Returns true after the first page and before the last one.
  [[nodiscard]] bool has_more() const { return !continue_token_.empty(); }
  /// Returns the resourceVersion of the first page. All pages together show the objects at this version.
  [[nodiscard]] const std::string& version() const { return version_; }

 private:
  [[nodiscard]] int next_size() const;

  int page_size_;
  int size_after_restart_;
  int size_limit_ = 0;  // how many objects are expected to fit on a page; 0: no page was too large
  bool restarted_ = false;
  std::string continue_token_;
  std::string version_;
};

}  // namespace konductor::kube
