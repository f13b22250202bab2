#include "core/crash/loaded_files.hpp"

#include <algorithm>
#include <cstring>
#include <dlfcn.h>
#include <link.h>

namespace konductor::core {
namespace {

using ElfHeader = ElfW(Ehdr);
using ElfSegment = ElfW(Phdr);
using ElfNoteHeader = ElfW(Nhdr);

template <class Type>
const Type* pointer_at(std::uintptr_t address) {
  return reinterpret_cast<const Type*>(address);  // NOLINT(performance-no-int-to-ptr): the loader keeps numbers
}

struct MappedFile {
  std::uintptr_t header = 0;  // the address of the ELF header
  std::uintptr_t bias = 0;    // what the loader has added to the addresses in the file

  [[nodiscard]] std::span<const ElfSegment> segments() const {
    const auto* const elf = pointer_at<ElfHeader>(header);
    if (elf == nullptr || std::memcmp(elf->e_ident, ELFMAG, SELFMAG) != 0) return {};
    return {pointer_at<ElfSegment>(header + elf->e_phoff), elf->e_phnum};
  }

  [[nodiscard]] bool contains(std::uintptr_t address) const {
    return std::ranges::any_of(segments(), [&](const ElfSegment& segment) {
      const std::uintptr_t start = bias + segment.p_vaddr;
      return segment.p_type == PT_LOAD && address >= start && address - start < segment.p_memsz;
    });
  }

  [[nodiscard]] std::span<const std::byte> build_id() const {
    const auto padded = [](std::uintptr_t size) { return (size + 3) / 4 * 4; };
    for (const ElfSegment& segment : segments()) {
      if (segment.p_type != PT_NOTE) continue;
      // A note is its header, the name of its owner, and its content.
      const std::uintptr_t end = bias + segment.p_vaddr + segment.p_memsz;
      for (std::uintptr_t at = bias + segment.p_vaddr; at + sizeof(ElfNoteHeader) <= end;) {
        const ElfNoteHeader& note = *pointer_at<ElfNoteHeader>(at);
        const std::uintptr_t owner = at + sizeof(ElfNoteHeader);
        const std::uintptr_t content = owner + padded(note.n_namesz);
        at = content + padded(note.n_descsz);
        if (at > end) break;
        const bool is_build_id = note.n_type == NT_GNU_BUILD_ID && note.n_namesz == sizeof(ELF_NOTE_GNU) &&
                                 std::memcmp(pointer_at<char>(owner), ELF_NOTE_GNU, sizeof(ELF_NOTE_GNU)) == 0;
        if (is_build_id) return {pointer_at<std::byte>(content), note.n_descsz};
      }
    }
    return {};
  }
};

}  // namespace

LoadedFiles::LoadedFiles(std::string_view program_name) : program_name_(program_name) {
  static const char part_of_program = 0;
  Dl_info found{};
  void* entry = nullptr;
  if (::dladdr1(&part_of_program, &found, &entry, RTLD_DL_LINKMAP) == 0) return;
  program_ = static_cast<const link_map*>(entry);
  program_header_ = reinterpret_cast<std::uintptr_t>(found.dli_fbase);
}

std::span<const std::byte> LoadedFiles::program_build_id() const {
  if (program_ == nullptr) return {};
  return MappedFile{program_header_, program_->l_addr}.build_id();
}

StackFrame LoadedFiles::frame_at(std::uintptr_t address) const {
  for (const link_map* entry = program_; entry != nullptr; entry = entry->l_next) {
    const bool is_program = entry == program_;
    // A shared library is linked for the address 0, so its header is at its bias.
    const MappedFile file{is_program ? program_header_ : entry->l_addr, entry->l_addr};
    if (!file.contains(address)) continue;
    const std::string_view file_name = is_program ? program_name_ : entry->l_name;
    return {address - file.bias, file_name, file.build_id()};
  }
  return {address};
}

}  // namespace konductor::core
