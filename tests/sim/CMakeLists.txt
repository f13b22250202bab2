# The model of the API server knows only kube; the worlds run what the binaries link.
add_library(konductor_sim_model STATIC api_model.cpp api_namespaces.cpp api_watch.cpp selector.cpp status_body.cpp target.cpp)
target_include_directories(konductor_sim_model PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(konductor_sim_model PUBLIC konductor::kube_values nlohmann_json::nlohmann_json PRIVATE konductor_warnings)

# Writes what tests/integration/test_api_model.py then holds against the real API server.
add_executable(sim_differential_script differential_script.cpp)
target_link_libraries(sim_differential_script PRIVATE konductor_sim_model konductor_warnings)
konductor_use_precompiled(sim_differential_script values)

# Plugins are linked in, so that a fault can replace their code. The one symbol that each exports gets a name of its own,
# and so does the address sanitizer's mark of it.
set(simulated_plugins semaphore barrier lease once pool ratelimit rwlock window)
list(TRANSFORM simulated_plugins PREPEND konductor_ OUTPUT_VARIABLE plugin_libraries)
add_library(konductor_sim_plugins STATIC)
set_target_properties(konductor_sim_plugins PROPERTIES LINKER_LANGUAGE CXX)
target_link_libraries(konductor_sim_plugins PUBLIC ${plugin_libraries})
foreach(plugin ${simulated_plugins} assembly bookshelf budget market token-bucket)
  string(MAKE_C_IDENTIFIER konductor_sim_${plugin} symbol)
  add_custom_command(OUTPUT ${symbol}.o
    COMMAND ${CMAKE_OBJCOPY} --redefine-sym konductor_plugin_v1=${symbol}
      --redefine-sym __odr_asan_gen_konductor_plugin_v1=__odr_asan_gen_${symbol} # the address sanitizer of clang, and of g++
      --redefine-sym __odr_asan.konductor_plugin_v1=__odr_asan.${symbol} $<TARGET_OBJECTS:${plugin}> ${symbol}.o
    DEPENDS ${plugin}
    VERBATIM)
  target_sources(konductor_sim_plugins PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${symbol}.o)
endforeach()

add_library(konductor_sim_world STATIC
  attendance.cpp control_plane.cpp crew.cpp disturbances.cpp failure_promises.cpp gathering.cpp liveness.cpp namespaces.cpp key_promises.cpp once_promises.cpp
  oracle.cpp oracle_order.cpp oracle_users.cpp rate_promises.cpp round_oracle.cpp
  rounds.cpp scenario.cpp shrink.cpp sim_client.cpp sim_command.cpp sim_dialogue.cpp sim_elector.cpp sim_operator.cpp sim_watch.cpp simulation.cpp
  uncounted_work.cpp workers.cpp world.cpp)
target_link_libraries(konductor_sim_world PUBLIC konductor_sim_model konductor::kondctl_claim konductor::operator_engine
  konductor::kube_http konductor::core_manifests PRIVATE konductor_warnings)

add_library(konductor_sim_kinds STATIC counting_kinds.cpp kinds.cpp lagging_leader.cpp replacements.cpp stage.cpp stale_leader.cpp store_move.cpp)
target_link_libraries(konductor_sim_kinds PUBLIC konductor_sim_world konductor::core_loader konductor::plugin_api
  konductor_sim_plugins PRIVATE konductor_warnings)

add_library(konductor_sim_needs STATIC needs/cast.cpp needs/grant_judges.cpp needs/judges.cpp needs/play.cpp
  needs/sim_jobs.cpp needs/sim_run.cpp needs/windows.cpp pending/cast.cpp pending/job_controller.cpp pending/judges.cpp
  pending/play.cpp soak.cpp)
target_link_libraries(konductor_sim_needs PUBLIC konductor_sim_kinds konductor::jobs_controller PRIVATE konductor_warnings)

add_executable(sim_soak soak_main.cpp)
target_link_libraries(sim_soak PRIVATE konductor_sim_needs konductor_warnings)

konductor_test(NAME sim_checks LABEL sim SOURCES api_model_test.cpp oracle_test.cpp round_oracle_test.cpp LINK konductor_sim_world)
konductor_test(NAME sim_stories LABEL sim
  SOURCES binding_test.cpp confirmation_test.cpp first_claims_test.cpp jobs_away_test.cpp lagging_leader_test.cpp
    needs/needs_test.cpp needs/queue_test.cpp pending/pending_test.cpp replacements_test.cpp shrink_test.cpp store_move_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/kind_bench.cpp
  LINK konductor_sim_needs konductor_test_objects)
konductor_test(NAME sim_seeds LABEL worlds SOURCES seeds_test.cpp LINK konductor_sim_needs)
konductor_test(NAME sim_rounds LABEL worlds SOURCES gathering_test.cpp rounds_test.cpp LINK konductor_sim_kinds)
if(NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  add_test(NAME Simulation.one_world_of_each_case COMMAND sim_seeds --gtest_filter=*_0 --gtest_brief=1)
  set_tests_properties(Simulation.one_world_of_each_case PROPERTIES LABELS sim ENVIRONMENT SIM_SEED=1)
endif()

foreach(target konductor_sim_model konductor_sim_world konductor_sim_kinds konductor_sim_needs)
  konductor_use_precompiled(${target} values)
  konductor_compile_at_once(${target})
endforeach()

# The programs that need an optimized build: the preset sim.
add_custom_target(simulation)
add_dependencies(simulation sim_seeds sim_rounds sim_soak)
if(KONDUCTOR_BUILD_FAULTS)
  add_subdirectory(faults)
endif()
