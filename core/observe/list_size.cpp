#include "core/observe/list_size.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

void ListSize::see(const kube::ViewEvent& event) {
  using Kind = kube::ViewEvent::Kind;
  constexpr std::size_t sample_every = 16;  // measuring an object costs nearly as much as parsing it
  if (event.kind == Kind::begin) {
    *this = {};
    is_listing_ = true;
  }
  if (event.kind == Kind::synced) is_listing_ = false;
  if (event.kind == Kind::remove && objects_ > 0) --objects_;
  const bool is_new_object = event.kind == Kind::apply && (is_listing_ || event.is_added);
  if (!is_new_object) return;
  ++objects_;
  const bool is_sample = seen_ % sample_every == 0;
  ++seen_;
  if (!is_sample) return;
  ++samples_;
  sampled_bytes_ +=
      event.object->dump(/*indent=*/-1, ' ', /*ensure_ascii=*/false, nlohmann::json::error_handler_t::replace).size();
}

}  // namespace konductor::core
