# The packages themselves need `make package` and root: tests/packages/run.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME Release.says_what_it_has COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/release_test.py)
add_test(NAME Release.changed_plugin_needs_a_new_version
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/plugin_versions_test.py)
add_test(NAME Setup.removes_no_package COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/setup_test.py)
set_tests_properties(Release.says_what_it_has Release.changed_plugin_needs_a_new_version Setup.removes_no_package
  PROPERTIES LABELS lint)
