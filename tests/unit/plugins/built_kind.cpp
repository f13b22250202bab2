#include "built_kind.hpp"

#include <dlfcn.h>
#include <stdexcept>

namespace konductor::kind_test {
namespace {

struct LeavingOut {
  konductor_kind kind{};
  konductor_decide decide = nullptr;
  std::int64_t units = 0;
  std::int64_t waiting = 0;
  std::size_t from = 0;
  std::int32_t answer = 0;
};
LeavingOut leaving_out;  // a konductor_decide has no context

}  // namespace

const konductor_kind& built_kind(std::string_view name) {
  const std::string path = PLUGIN_DIR "/" + std::string(name) + ".so";
  void* library = dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error("cannot open " + path);
  return *static_cast<const konductor_plugin*>(dlsym(library, "konductor_plugin_v1"))->kinds[0];
}

const konductor_kind& with_left_out(const konductor_kind& kind, std::int64_t units, std::int64_t waiting,
                                    std::size_t from) {
  leaving_out = {kind, kind.decide, units, waiting, from};
  leaving_out.kind.decide = [](const konductor_input* all, const konductor_sink* sink) noexcept {
    konductor_input input = *all;
    input.left_out_units = leaving_out.units;
    input.left_out_waiting = leaving_out.waiting;
    input.left_out_from = leaving_out.from;
    return leaving_out.answer = leaving_out.decide(&input, sink);
  };
  return leaving_out.kind;
}

std::int32_t last_answer() {
  return leaving_out.answer;
}

}  // namespace konductor::kind_test
