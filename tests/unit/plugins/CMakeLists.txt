konductor_test(NAME unit_plugins
  SOURCES
    barrier_codec_test.cpp
    barrier_decide_test.cpp
    barrier_plugin_test.cpp
    barrier_property_test.cpp
    barrier_rounds_test.cpp
    barrier_samples_test.cpp
    bookshelf_test.cpp
    decide_glue_test.cpp
    declare_test.cpp
    duration_test.cpp
    gate_compare_test.cpp
    gate_conditions_test.cpp
    gate_objects_test.cpp
    gate_plugin_test.cpp
    gate_policy_test.cpp
    gate_property_test.cpp
    gate_runs_test.cpp
    gate_selection_test.cpp
    gate_short_form_test.cpp
    gate_well_known_test.cpp
    gate_world.cpp
    json_test.cpp
    lease_codec_test.cpp
    lease_decide_test.cpp
    lease_plugin_test.cpp
    lease_property_test.cpp
    lease_samples_test.cpp
    order_line_test.cpp
    order_turns_test.cpp
    semaphore_aging_test.cpp
    semaphore_codec_test.cpp
    semaphore_decide_test.cpp
    semaphore_first_claims_test.cpp
    semaphore_plugin_test.cpp
    semaphore_property_test.cpp
    semaphore_samples_test.cpp
    text_test.cpp
    token_bucket_test.cpp
    vtable.cpp
  LINK konductor::barrier konductor::gate konductor::lease konductor::semaphore konductor::plugin_api konductor::kube_values
    yaml-cpp::yaml-cpp ${CMAKE_DL_LIBS})

# Kinds that are tested as a third party does it, with konductor/testing.hpp.
konductor_test(NAME unit_kinds
  SOURCES built_kind.cpp once_test.cpp pool_test.cpp ratelimit_charge_test.cpp ratelimit_keys_test.cpp ratelimit_test.cpp
    rwlock_test.cpp semaphore_keys_test.cpp
  LINK konductor::once konductor::ratelimit konductor::plugin_api ${CMAKE_DL_LIBS})
target_compile_definitions(unit_kinds PRIVATE PLUGIN_DIR="$<TARGET_FILE_DIR:once>")
add_dependencies(unit_kinds once pool ratelimit rwlock semaphore)

# The test in each plugin's own folder.
foreach(plugin IN LISTS konductor_plugins)
  konductor_official_test(${plugin})
  add_dependencies(suites ${plugin}_test)
endforeach()

target_compile_definitions(unit_plugins PRIVATE
  SAMPLES_DIR="${PROJECT_SOURCE_DIR}/manifests/samples"
  WORKLOAD_TYPES="${PROJECT_SOURCE_DIR}/jobs/workloads/workload_types.yaml")

# The libraries as they are shipped: what they export, state and need.
foreach(plugin barrier gate lease once pool ratelimit rwlock semaphore bookshelf token-bucket)
  string(MAKE_C_IDENTIFIER ${plugin} word)
  string(TOUPPER ${word} upper)
  target_compile_definitions(unit_plugins PRIVATE ${upper}_SO="$<TARGET_FILE:${plugin}>")
  add_dependencies(unit_plugins ${plugin})
  add_test(NAME SharedObject.${word}_exports_one_symbol_and_states_itself
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/check_shared_object.sh $<TARGET_FILE:${plugin}> ${plugin})
  set_tests_properties(SharedObject.${word}_exports_one_symbol_and_states_itself PROPERTIES LABELS unit)
endforeach()
