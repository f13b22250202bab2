# The zoo: each plugin breaks one rule, and is refused or quarantined with its reason (tests/unit/host). What is bad about
# a file itself (truncated, 32-bit, writable by others, a link) the tests make from the good plugin `minimal`.
set(KONDUCTOR_BAD_PLUGINS ${PROJECT_BINARY_DIR}/tests/bad-plugins)
add_custom_target(bad_plugins)

function(konductor_bad_plugin name)
  cmake_parse_arguments(arg "" "" "BREAK;ALSO" ${ARGN})
  konductor_add_plugin(${name} SOURCES bad.c ${arg_ALSO} LINK konductor_warnings
    OUTPUT_DIRECTORY ${KONDUCTOR_BAD_PLUGINS})
  target_compile_definitions(${name} PRIVATE BAD_NAME="${name}" ${arg_BREAK})
  add_dependencies(bad_plugins ${name})
endfunction()

konductor_bad_plugin(wrong-major BREAK NOTE_MAJOR=7)
konductor_bad_plugin(other-draft BREAK NOTE_MAJOR=1001)
konductor_bad_plugin(newer-minor BREAK NOTE_MINOR=999)
konductor_bad_plugin(two-names BREAK SYMBOL_NAME="another")
konductor_bad_plugin(misnamed BREAK NOTE_NAME="another" SYMBOL_NAME="another")
konductor_bad_plugin(no-note BREAK WITHOUT_NOTE)
konductor_bad_plugin(no-symbol BREAK WITHOUT_SYMBOL)
target_link_options(no-symbol PRIVATE LINKER:--undefined-version) # lld would refuse it
konductor_bad_plugin(small-kind BREAK KIND_SIZE=64)
konductor_bad_plugin(throws BREAK CONSTRUCTOR_THROWS ALSO constructor.cpp)
konductor_bad_plugin(exits BREAK CONSTRUCTOR_EXITS ALSO constructor.cpp)
konductor_bad_plugin(crashes BREAK CONSTRUCTOR_CRASHES ALSO constructor.cpp)
konductor_bad_plugin(hoards BREAK CONSTRUCTOR_ALLOCATES ALSO constructor.cpp)
konductor_bad_plugin(slow BREAK DECIDE=decide_slowly)
konductor_bad_plugin(endless BREAK DECIDE=decide_endlessly)
konductor_bad_plugin(spins BREAK DECIDE=decide_busily)
konductor_bad_plugin(null-pointer BREAK DECIDE=decide_through_null)
konductor_bad_plugin(quits BREAK DECIDE=decide_to_exit)
konductor_bad_plugin(overflow BREAK DECIDE=decide_too_deeply)
konductor_bad_plugin(out-of-range BREAK DECIDE=decide_out_of_range)
konductor_bad_plugin(garbage BREAK DECIDE=decide_garbage)
konductor_bad_plugin(leaks BREAK DECIDE=decide_and_leak)
konductor_bad_plugin(greedy BREAK DECIDE=decide_greedily)
konductor_bad_plugin(starved BREAK DECIDE=decide_without_memory)
set(minor_4 NOTE_MINOR=4 SYMBOL_MINOR=4)
konductor_bad_plugin(facts-crash BREAK DESCRIBE=decide_through_null ${minor_4})
konductor_bad_plugin(both-crash BREAK DECIDE=decide_through_null DESCRIBE=decide_through_null ${minor_4})
konductor_bad_plugin(facts-quit BREAK DESCRIBE=decide_to_exit ${minor_4})
konductor_bad_plugin(facts-starved BREAK DESCRIBE=decide_without_memory ${minor_4})
konductor_bad_plugin(facts-spin BREAK DESCRIBE=decide_busily ${minor_4})
konductor_bad_plugin(generous BREAK DECIDE=decide_for_three DESCRIBE=decide_nothing ${minor_4})
konductor_bad_plugin(prints BREAK DECIDE=decide_aloud DESCRIBE=decide_aloud CONSTRUCTOR_PRINTS ${minor_4} ALSO constructor.cpp)
konductor_bad_plugin(runtime BREAK RUNTIME DECIDE=decide_in_runtime DESCRIBE=decide_in_runtime ${minor_4}) # not bad
target_link_libraries(runtime PRIVATE Threads::Threads)
konductor_bad_plugin(lamp) # not bad: named for its kind, which the others bring too
konductor_bad_plugin(foreign-lamp BREAK GROUP="lamps.example.com" NOTE_MINOR=3 SYMBOL_MINOR=3) # not bad: the same kind in another group

# The same, with the name and file name of `lamp`.
konductor_add_plugin(lamp-elsewhere SOURCES bad.c LINK konductor_warnings OUTPUT_DIRECTORY ${KONDUCTOR_BAD_PLUGINS}/elsewhere)
target_compile_definitions(lamp-elsewhere PRIVATE BAD_NAME="lamp" GROUP="lamps.example.com" NOTE_MINOR=3 SYMBOL_MINOR=3)
set_target_properties(lamp-elsewhere PROPERTIES OUTPUT_NAME lamp)
add_dependencies(bad_plugins lamp-elsewhere)

# The plugin has no constructor itself.
add_library(aborting SHARED constructor.cpp)
target_compile_definitions(aborting PRIVATE CONSTRUCTOR_CRASHES)
set_target_properties(aborting PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${KONDUCTOR_BAD_PLUGINS}/needed)
konductor_bad_plugin(needs-aborting)
target_link_libraries(needs-aborting PRIVATE aborting)
target_link_options(needs-aborting PRIVATE LINKER:--no-as-needed)

konductor_add_plugin(dawn SOURCES dawn.cpp LINK konductor_warnings OUTPUT_DIRECTORY ${KONDUCTOR_BAD_PLUGINS}/for-jobs)
add_dependencies(bad_plugins dawn)

# Not bad: the kind Window of a third party, as windows/GROUP/NAME.so.
foreach(group vendor.example.com sync.konductor.io)
  foreach(name window maintenance)
    set(target ${name}-of-${group})
    string(REPLACE "." "-" target ${target})
    konductor_add_plugin(${target} SOURCES own_window.cpp LINK konductor_warnings
      OUTPUT_DIRECTORY ${KONDUCTOR_BAD_PLUGINS}/windows/${group})
    target_compile_definitions(${target} PRIVATE NAME="${name}" GROUP="${group}")
    set_target_properties(${target} PROPERTIES OUTPUT_NAME ${name})
    add_dependencies(bad_plugins ${target})
  endforeach()
endforeach()
