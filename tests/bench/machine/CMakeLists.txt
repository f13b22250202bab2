add_executable(machine_bench machine_bench.cpp ${PROJECT_SOURCE_DIR}/tests/support/view_events.cpp)
target_include_directories(machine_bench PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(machine_bench PRIVATE
  konductor::core_loader konductor::operator_engine konductor::kube_http nlohmann_json::nlohmann_json konductor_warnings)

if(KONDUCTOR_BUILD_TESTS)
  # Times nothing: it fails if the engine no longer does what the bench expects.
  add_test(NAME MachineBench.comes_to_its_end COMMAND machine_bench ${PROJECT_BINARY_DIR}/lib/konductor/1 10 10)
  set_tests_properties(MachineBench.comes_to_its_end PROPERTIES LABELS lint)
else()
  set_target_properties(machine_bench PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
