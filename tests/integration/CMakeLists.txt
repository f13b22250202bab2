# The tests themselves need the test cluster: tests/integration/run.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME Repeat.counts_runs_and_failures COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/repeat_test.py)
set_tests_properties(Repeat.counts_runs_and_failures PROPERTIES LABELS lint)
