konductor_library(core_loader
  SOURCES
    abi_adapter.cpp
    child_main.cpp
    declaration_check.cpp
    declarations.cpp
    elf_note.cpp
    need_check.cpp
    path_walk.cpp
    patience.cpp
    plugin_call.cpp
    plugin_child.cpp
    plugin_file.cpp
    plugin_library.cpp
    plugin_process.cpp
    plugin_registry.cpp
    schema_check.cpp
    sink.cpp
    trial_open.cpp
    wire_input.cpp
    wire_output.cpp
  HEADERS
    abi_adapter.hpp
    declaration_check.hpp
    declarations.hpp
    elf_note.hpp
    growing.hpp
    need_check.hpp
    path_walk.hpp
    patience.hpp
    plugin_call.hpp
    plugin_child.hpp
    plugin_file.hpp
    plugin_library.hpp
    plugin_process.hpp
    plugin_registry.hpp
    schema_check.hpp
    sink.hpp
    trial_open.hpp
    wire.hpp
    wire_input.hpp
    wire_output.hpp
  LINK konductor::core_manifests konductor::plugin_api
  LINK_PRIVATE nlohmann_json::nlohmann_json ${CMAKE_DL_LIBS}
  PRECOMPILED_BY kube_values)
target_compile_definitions(konductor_core_loader PRIVATE BOOST_DLL_USE_STD_FS)
