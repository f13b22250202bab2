# Coverage-guided fuzzing of what reads bytes from outside, with libFuzzer: only in the preset `fuzz`, which compiles with
# clang. One program a target; tests/fuzz/run runs them.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  message(FATAL_ERROR "The fuzz targets need clang's libFuzzer: cmake --preset fuzz")
endif()

set(CMAKE_UNITY_BUILD OFF) # only the libraries gain from it

add_custom_target(fuzzers)

# konductor_fuzzer(NAME LINK lib ... [SOURCES more.cpp ...])
function(konductor_fuzzer name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name}_fuzz ${name}_fuzz.cpp ${arg_SOURCES})
  set_target_properties(${name}_fuzz PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/fuzz)
  target_include_directories(${name}_fuzz PRIVATE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(${name}_fuzz PRIVATE ${arg_LINK} nlohmann_json::nlohmann_json konductor_warnings)
  target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
  add_dependencies(fuzzers ${name}_fuzz)
endfunction()

# As the plugin's .so has them, but linked in.
add_library(konductor_fuzz_semaphore STATIC semaphore_kind.cpp ${PROJECT_SOURCE_DIR}/plugins/semaphore/entry.cpp)
target_include_directories(konductor_fuzz_semaphore PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(konductor_fuzz_semaphore PUBLIC konductor::core_decision konductor::core_loader konductor::semaphore PRIVATE nlohmann_json::nlohmann_json konductor_warnings)

foreach(name base64 exec_credential json_path jwt kubeconfig kuberc line_splitter object_meta proxy proxy_handshake response
    server_url warning watch_event)
  konductor_fuzzer(${name} LINK konductor::kube_config)
endforeach()
foreach(name elector watch_machine)
  konductor_fuzzer(${name} LINK konductor::operator_engine)
endforeach()
foreach(name elf_note plugin_json sink text wire yaml_printer)
  konductor_fuzzer(${name} LINK konductor::core_loader)
endforeach()
foreach(name duration missing_kinds process_stat serve stdio table time)
  konductor_fuzzer(${name} LINK konductor::kondctl_terminal konductor::plugin_api)
endforeach()
foreach(name claim command_line primitive)
  konductor_fuzzer(${name} LINK konductor::kondctl_terminal konductor_fuzz_semaphore)
endforeach()
foreach(name decide served_schema)
  konductor_fuzzer(${name} LINK konductor_fuzz_semaphore)
endforeach()
konductor_fuzzer(views LINK konductor::kondctl_views konductor_fuzz_semaphore)
konductor_fuzzer(claim_list LINK konductor::kondctl_views konductor_fuzz_semaphore)
konductor_fuzzer(check LINK konductor::kondctl_check konductor_fuzz_semaphore)
konductor_fuzzer(history LINK konductor::kondctl_history)
konductor_fuzzer(barrier LINK konductor::barrier)
konductor_fuzzer(states LINK konductor::once konductor::ratelimit)
konductor_fuzzer(gate LINK konductor::gate)
konductor_fuzzer(job_needs LINK konductor::jobs_controller)
konductor_fuzzer(workload_types LINK konductor::jobs_controller)
target_link_libraries(claim_fuzz PRIVATE konductor::operator_policies)
# Pure, in folders that are not: compiled by themselves, without Asio.
konductor_fuzzer(declarations SOURCES ${PROJECT_SOURCE_DIR}/operator/program/manifests.cpp LINK konductor_fuzz_semaphore konductor::jobs_manifests)
konductor_fuzzer(pem SOURCES ${PROJECT_SOURCE_DIR}/kube/http/pem.cpp LINK konductor::kube_values)
target_link_libraries(yaml_printer_fuzz PRIVATE konductor::kube_config yaml-cpp::yaml-cpp)
