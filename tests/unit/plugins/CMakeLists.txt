konductor_test(NAME unit_plugins
  SOURCES
    barrier/codec_test.cpp
    barrier/decide_test.cpp
    barrier/plugin_test.cpp
    barrier/property_test.cpp
    barrier/rounds_test.cpp
    barrier/samples_test.cpp
    bookshelf_test.cpp
    decide_glue_test.cpp
    declare_test.cpp
    duration_test.cpp
    gate/compare_test.cpp
    gate/conditions_test.cpp
    gate/objects_test.cpp
    gate/plugin_test.cpp
    gate/policy_test.cpp
    gate/property_test.cpp
    gate/runs_test.cpp
    gate/selection_test.cpp
    gate/short_form_test.cpp
    gate/well_known_test.cpp
    gate/world.cpp
    json_test.cpp
    lease/codec_test.cpp
    lease/decide_test.cpp
    lease/plugin_test.cpp
    lease/property_test.cpp
    lease/samples_test.cpp
    order/line_test.cpp
    order/turns_test.cpp
    semaphore/aging_test.cpp
    semaphore/codec_test.cpp
    semaphore/decide_test.cpp
    semaphore/first_claims_test.cpp
    semaphore/plugin_test.cpp
    semaphore/property_test.cpp
    semaphore/samples_test.cpp
    text_test.cpp
    time_test.cpp
    token_bucket_test.cpp
    vtable.cpp
  LINK konductor::barrier konductor::gate konductor::lease konductor::semaphore konductor::plugin_api konductor::kube_values
    yaml-cpp::yaml-cpp ${CMAKE_DL_LIBS})

# Kinds that are tested as a third party does it, with konductor/testing.hpp.
konductor_test(NAME unit_kinds
  SOURCES built_kind.cpp lease/first_claims_test.cpp
    once/once_test.cpp pool/pool_test.cpp ratelimit/charge_test.cpp
    ratelimit/keys_test.cpp ratelimit/ratelimit_test.cpp ratelimit/schedule_test.cpp rwlock/rwlock_test.cpp
    semaphore/keys_test.cpp semaphore/shares_test.cpp window/window_test.cpp
  LINK konductor::once konductor::ratelimit konductor::window konductor::plugin_api ${CMAKE_DL_LIBS})
target_compile_definitions(unit_kinds PRIVATE PLUGIN_DIR="$<TARGET_FILE_DIR:once>")
add_dependencies(unit_kinds once pool ratelimit rwlock semaphore window)

# This test needs a package from PyPI, which `make unit` does without.
add_executable(window_phases window/phases.cpp)
target_link_libraries(window_phases PRIVATE konductor::window konductor_warnings)
add_test(NAME Window.agrees_with_zoneinfo
  COMMAND sh -c [["$("$0/packaging/setup" --path python-zones)" "$0/tests/unit/plugins/window/against_zoneinfo.py" "$1"]]
    ${PROJECT_SOURCE_DIR} $<TARGET_FILE:window_phases>)
set_tests_properties(Window.agrees_with_zoneinfo PROPERTIES LABELS lint)

# The test in each plugin's own folder.
foreach(plugin IN LISTS konductor_plugins)
  konductor_official_test(${plugin})
  add_dependencies(suites ${plugin}_test)
endforeach()

target_compile_definitions(unit_plugins PRIVATE
  SAMPLES_DIR="${PROJECT_SOURCE_DIR}/manifests/samples"
  WORKLOAD_TYPES="${PROJECT_SOURCE_DIR}/jobs/workloads/workload_types.yaml")

# The libraries as they are shipped: what they export, state and need.
foreach(plugin barrier gate lease once pool ratelimit rwlock semaphore window bookshelf token-bucket)
  string(MAKE_C_IDENTIFIER ${plugin} word)
  string(TOUPPER ${word} upper)
  target_compile_definitions(unit_plugins PRIVATE ${upper}_SO="$<TARGET_FILE:${plugin}>")
  add_dependencies(unit_plugins ${plugin})
  add_test(NAME SharedObject.${word}_exports_one_symbol_and_states_itself
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/check_shared_object.sh $<TARGET_FILE:${plugin}> ${plugin})
  set_tests_properties(SharedObject.${word}_exports_one_symbol_and_states_itself PROPERTIES LABELS unit)
endforeach()
