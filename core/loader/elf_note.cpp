#include "core/loader/elf_note.hpp"

#include "kube/values/names.hpp"
#include "kube/values/text.hpp"

#include <konductor/plugin.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <elf.h>
#include <fmt/format.h>
#include <optional>
#include <string_view>
#include <vector>

namespace konductor::core {
namespace {

using Bytes = std::span<const std::byte>;

#if defined(__x86_64__)
constexpr unsigned own_machine = EM_X86_64;
#elif defined(__aarch64__)
constexpr unsigned own_machine = EM_AARCH64;
#else
#error "plugins are known for x86-64 and aarch64"
#endif

Error refused(std::string reason) {
  return Error{Errc::plugin_incompatible, std::move(reason)};
}

std::string machine_name(unsigned machine) {
  if (machine == EM_X86_64) return "x86-64";
  if (machine == EM_AARCH64) return "aarch64";
  return fmt::format("another machine (ELF machine {})", machine);
}

std::optional<Bytes> slice(Bytes bytes, std::uint64_t offset, std::uint64_t size) {
  if (offset > bytes.size() || size > bytes.size() - offset) return std::nullopt;
  return bytes.subspan(offset, size);
}

template <class T>
std::optional<T> read(Bytes bytes, std::uint64_t offset) {
  const auto from = slice(bytes, offset, sizeof(T));
  if (!from) return std::nullopt;
  T value;
  std::memcpy(&value, from->data(), sizeof(T));
  return value;
}

Result<void> check_elf_header(const Elf64_Ehdr& header) {
  if (header.e_ident[EI_CLASS] == ELFCLASS32)
    return std::unexpected(refused("is a 32-bit file, expected a 64-bit one"));
  if (header.e_ident[EI_CLASS] != ELFCLASS64) return std::unexpected(refused("is not a valid ELF file: unknown class"));
  if (header.e_ident[EI_DATA] != ELFDATA2LSB)
    return std::unexpected(refused("is a big-endian file, expected a little-endian one"));
  if (header.e_ident[EI_VERSION] != EV_CURRENT)
    return std::unexpected(refused("is not a valid ELF file: unknown version"));
  if (header.e_machine != own_machine)
    return std::unexpected(
        refused(fmt::format("is made for {}, expected {}", machine_name(header.e_machine), machine_name(own_machine))));
  if (header.e_type != ET_DYN) return std::unexpected(refused("is an ELF file, but not a shared library"));
  if (header.e_phentsize != sizeof(Elf64_Phdr))
    return std::unexpected(refused("is not a valid ELF file: odd program headers"));
  return {};
}

/// Returns the text up to the first NUL of an array, or nothing if there is no NUL.
template <std::size_t Size>
std::optional<std::string> fixed_text(const char (&array)[Size]) {
  const auto* end = std::ranges::find(array, '\0');
  if (end == std::end(array)) return std::nullopt;
  return std::string(std::begin(array), end);
}

Result<PluginNote> read_descriptor(Bytes descriptor) {
  // The note of a newer ABI may be longer, but it begins with the same members.
  const auto note = read<konductor_note>(descriptor, 0);
  if (!note) return std::unexpected(refused("has a Konductor note that is too short"));
  const auto name = fixed_text(note->name);
  const auto version = fixed_text(note->version);
  if (!name || !version) return std::unexpected(refused("has a Konductor note whose strings do not end"));
  if (!kube::is_resource_name(*name))
    return std::unexpected(refused("has a Konductor note whose plugin name is not a lower-case DNS label"));
  if (!kube::is_semantic_version(*version))
    return std::unexpected(refused("has a Konductor note whose plugin version is not of the form 1.2.3"));
  return PluginNote{note->abi_major, note->min_host_minor, *name, *version, /*has_constructors=*/false};
}

std::uint64_t padded(std::uint64_t size) {
  return (size + 3) & ~std::uint64_t{3};  // the parts of a note are aligned to 4 bytes
}

/// Returns nothing if this segment has only other notes.
std::optional<Result<PluginNote>> find_in_segment(Bytes segment) {
  constexpr std::string_view owner(KONDUCTOR_NOTE_NAME, sizeof(KONDUCTOR_NOTE_NAME));  // with its NUL
  std::uint64_t at = 0;
  while (const auto header = read<Elf64_Nhdr>(segment, at)) {
    at += sizeof(Elf64_Nhdr);
    const auto name = slice(segment, at, header->n_namesz);
    at += padded(header->n_namesz);
    const auto descriptor = slice(segment, at, header->n_descsz);
    at += padded(header->n_descsz);
    if (!name || !descriptor) return std::nullopt;
    const bool is_konductor_note = header->n_type == KONDUCTOR_NOTE_TYPE && name->size() == owner.size() &&
                                   std::memcmp(name->data(), owner.data(), owner.size()) == 0;
    if (is_konductor_note) return read_descriptor(*descriptor);
  }
  return std::nullopt;
}

/// Returns whether .init_array has more entries than the one that the C runtime adds to every library. `dynamic` is the
/// segment PT_DYNAMIC.
bool has_constructors(Bytes dynamic) {
  constexpr std::uint64_t runtime_entries_size = sizeof(Elf64_Addr);  // the C runtime's frame_dummy
  for (std::uint64_t at = 0;; at += sizeof(Elf64_Dyn)) {
    const auto entry = read<Elf64_Dyn>(dynamic, at);
    if (!entry || entry->d_tag == DT_NULL) return false;
    if (entry->d_tag == DT_INIT_ARRAYSZ && entry->d_un.d_val > runtime_entries_size) return true;
  }
}

/// Returns the C string at a virtual address of the library, cut at the maximum length of a file name.
std::string text_at_address(Bytes file, std::span<const Elf64_Phdr> loaded, std::uint64_t address) {
  constexpr std::size_t max_length = 255;
  std::string text;
  for (const auto& segment : loaded) {
    if (address < segment.p_vaddr || address - segment.p_vaddr >= segment.p_filesz) continue;
    const auto rest = file.subspan(segment.p_offset, segment.p_filesz).subspan(address - segment.p_vaddr);
    for (const std::byte byte : rest.first(std::min(rest.size(), max_length))) {
      if (byte == std::byte{0}) break;
      text.push_back(static_cast<char>(byte));
    }
    break;
  }
  return text;
}

/// Returns the first required library (DT_NEEDED) that is not a C or C++ runtime, or an empty string. `loaded` has the
/// segments PT_LOAD, which must be inside of the file.
std::string first_needed_library(Bytes file, std::span<const Elf64_Phdr> loaded, Bytes dynamic) {
  constexpr std::array runtimes{"libc.so.",      "libm.so.",     "libdl.so.",  "librt.so.",     "libpthread.so.",
                                "libstdc++.so.", "libgcc_s.so.", "libc++.so.", "libc++abi.so.", "ld-linux-",
                                "libasan.so.",   "libubsan.so.", "libtsan.so."};
  std::uint64_t string_table = 0;
  std::vector<std::uint64_t> needed;
  for (std::uint64_t at = 0;; at += sizeof(Elf64_Dyn)) {
    const auto entry = read<Elf64_Dyn>(dynamic, at);
    if (!entry || entry->d_tag == DT_NULL) break;
    if (entry->d_tag == DT_STRTAB) string_table = entry->d_un.d_ptr;
    if (entry->d_tag == DT_NEEDED) needed.push_back(entry->d_un.d_val);
  }
  for (const auto offset : needed) {
    const auto name = text_at_address(file, loaded, string_table + offset);
    if (std::ranges::none_of(runtimes, [&name](const char* start) { return name.starts_with(start); }))
      return name.empty() ? "one without a name" : kube::visible(name);
  }
  return {};
}

}  // namespace

Result<PluginNote> read_note(Bytes file) {
  if (file.empty()) return std::unexpected(refused("is empty"));
  if (file.size() < SELFMAG || std::memcmp(file.data(), ELFMAG, SELFMAG) != 0)
    return std::unexpected(refused("is not an ELF file"));
  const auto header = read<Elf64_Ehdr>(file, 0);
  if (!header) return std::unexpected(refused("is truncated: it ends inside its header"));
  if (const auto checked = check_elf_header(*header); !checked) return std::unexpected(checked.error());

  // Section headers are usually last. If they are missing, the file is truncated, although it might still load.
  const auto sections = std::uint64_t{header->e_shnum} * header->e_shentsize;
  if (header->e_shoff != 0 && !slice(file, header->e_shoff, sections))
    return std::unexpected(
        refused(fmt::format("is truncated: it has {} bytes and says that it has more", file.size())));
  std::optional<Result<PluginNote>> found;  // absent: no note so far; an Error: a malformed note
  Bytes dynamic;
  std::vector<Elf64_Phdr> loaded;
  for (std::uint64_t i = 0; i < header->e_phnum; ++i) {
    const auto position = i * sizeof(Elf64_Phdr);
    const auto segment =
        header->e_phoff > file.size() ? std::nullopt : read<Elf64_Phdr>(file, header->e_phoff + position);
    if (!segment) return std::unexpected(refused("is truncated: it ends inside its program headers"));
    const auto bytes = slice(file, segment->p_offset, segment->p_filesz);
    const bool is_needed = segment->p_type == PT_LOAD || segment->p_type == PT_NOTE || segment->p_type == PT_DYNAMIC;
    if (is_needed && !bytes)
      return std::unexpected(
          refused(fmt::format("is truncated: it has {} bytes and says that it has more", file.size())));
    if (segment->p_type == PT_NOTE && !found) found = find_in_segment(*bytes);
    if (segment->p_type == PT_DYNAMIC) dynamic = *bytes;
    if (segment->p_type == PT_LOAD) loaded.push_back(*segment);
  }
  if (!found) return std::unexpected(refused("is a shared library without a Konductor note: not a plugin"));
  if (!*found) return *found;
  (*found)->has_constructors = has_constructors(dynamic);
  (*found)->needed_library = first_needed_library(file, loaded, dynamic);
  return *found;
}

}  // namespace konductor::core
