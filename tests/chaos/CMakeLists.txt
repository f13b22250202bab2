# What judges a run of chaos is judged itself; a run needs a cluster: `make chaos`.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(name judge rounds_judge commands_judge history_judge expiries schedule)
  add_test(NAME chaos_${name} COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(chaos_${name} PROPERTIES LABELS unit)
endforeach()
