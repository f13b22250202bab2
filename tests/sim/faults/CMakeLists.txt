# Deliberate faults (README.md): each program is the simulation, with the functions of one source made from a patched copy.
add_library(konductor_sim_faults_main OBJECT main.cpp worlds.cpp)
target_link_libraries(konductor_sim_faults_main PUBLIC konductor_sim_needs PRIVATE konductor_warnings)
konductor_use_precompiled(konductor_sim_faults_main values)

# The control, and what each program is made of but for its fault.
function(konductor_fault_program program)
  add_executable(${program} ${ARGN})
  target_link_libraries(${program} PRIVATE konductor_sim_faults_main)
  add_dependencies(simulation ${program})
endfunction()

konductor_fault_program(sim_fault_none)
add_test(NAME SimFault.none COMMAND sim_fault_none --fault none --bound 60 --world grants)
add_test(NAME SimFault.none_in_rounds COMMAND sim_fault_none --fault none --bound 20 --world rounds)
add_test(NAME SimFault.none_in_leases COMMAND sim_fault_none --fault none --bound 60 --world leases)
add_test(NAME SimFault.none_in_lasting COMMAND sim_fault_none --fault none --bound 60 --world lasting)
add_test(NAME SimFault.none_in_lagging COMMAND sim_fault_none --fault none --bound 5 --world lagging)
add_test(NAME SimFault.none_in_namespaces COMMAND sim_fault_none --fault none --bound 40 --world namespaces)
add_test(NAME SimFault.none_in_needs COMMAND sim_fault_none --fault none --bound 200 --world needs)
add_test(NAME SimFault.none_in_windows COMMAND sim_fault_none --fault none --bound 100 --world windows)
add_test(NAME SimFault.none_in_move COMMAND sim_fault_none --fault none --bound 200 --world move)
add_test(NAME SimFault.none_in_pending COMMAND sim_fault_none --fault none --bound 100 --world pending)
add_test(NAME SimFault.none_in_replacements COMMAND sim_fault_none --fault none --bound 300 --world replacements)
set_tests_properties(SimFault.none SimFault.none_in_needs SimFault.none_in_rounds SimFault.none_in_leases SimFault.none_in_lasting
  SimFault.none_in_lagging SimFault.none_in_move SimFault.none_in_namespaces SimFault.none_in_pending SimFault.none_in_windows
  SimFault.none_in_replacements PROPERTIES LABELS faults)
foreach(kind once pauses pool ratelimit rwlock keys replace kubernetes proxy versions confirmed)
  add_test(NAME SimFault.none_in_${kind} COMMAND sim_fault_none --fault none --bound 5 --world ${kind})
  set_tests_properties(SimFault.none_in_${kind} PROPERTIES LABELS faults)
endforeach()

# The library that holds the object of a product source.
foreach(folder kube/client core/model core/decision core/manifests jobs/claims jobs/controller operator/claims operator/policies operator/engine)
  string(MAKE_C_IDENTIFIER konductor_${folder} owner_of_${folder})
endforeach()
set(owner_of_kondctl/protocol/acquire konductor_kondctl_claim)
set(owner_of_kondctl/protocol/hold konductor_kondctl_claim)
foreach(plugin semaphore barrier once pool ratelimit rwlock window)
  set(owner_of_plugins/${plugin} konductor_${plugin})
endforeach()

# konductor_fault(NAME name SOURCE file BOUND seeds FINDS regex MEANS sentence [WORLD name-or-family])
function(konductor_fault)
  cmake_parse_arguments(arg "" "NAME;SOURCE;BOUND;FINDS;MEANS;WORLD" "" ${ARGN})
  set(program sim_fault_${arg_NAME})
  set(source ${PROJECT_SOURCE_DIR}/${arg_SOURCE})
  set(patch ${CMAKE_CURRENT_SOURCE_DIR}/${arg_NAME}.patch)
  get_filename_component(folder ${arg_SOURCE} DIRECTORY)
  get_filename_component(file ${arg_SOURCE} NAME)
  set(faulty ${CMAKE_CURRENT_BINARY_DIR}/${arg_NAME}/${file})
  file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${arg_NAME})
  add_custom_command(OUTPUT ${faulty}
    COMMAND ${CMAKE_COMMAND} -DFAULT=${arg_NAME} -DSOURCE=${source} -DPATCH=${patch} -DOUT=${faulty}
      -P ${CMAKE_CURRENT_SOURCE_DIR}/apply.cmake
    DEPENDS ${source} ${patch} ${CMAKE_CURRENT_SOURCE_DIR}/apply.cmake COMMENT "Fault ${arg_NAME}" VERBATIM)
  add_library(${program}_object OBJECT ${faulty})
  target_link_libraries(${program}_object PRIVATE ${owner_of_${folder}} konductor_warnings)
  konductor_use_precompiled(${program}_object values)
  if(KONDUCTOR_SHARED_INSTANCES) # to optimize a fault takes longer than to find it; the header serves both levels
    target_compile_options(${program}_object PRIVATE -O0 "SHELL:-Xclang -fno-validate-pch")
  endif()
  konductor_fault_program(${program} $<TARGET_OBJECTS:${program}_object>)
  target_link_options(${program} PRIVATE LINKER:--allow-multiple-definition) # the first one counts
  if(NOT arg_WORLD)
    set(arg_WORLD grants)
  endif()
  add_test(NAME SimFault.${arg_NAME} COMMAND ${program} --fault ${arg_NAME} --bound ${arg_BOUND}
    --finds ${arg_FINDS} --means ${arg_MEANS} --world ${arg_WORLD})
  set_tests_properties(SimFault.${arg_NAME} PROPERTIES LABELS faults)
endfunction()

include(table.cmake)
