# For tests/standalone/test_crash.py.
add_executable(crashing crashing.cpp)
target_link_libraries(crashing PRIVATE konductor::core_crash konductor_assertion_failure konductor_warnings Threads::Threads)
