cmake_minimum_required(VERSION 4.4)
project(semaphore LANGUAGES CXX) # entry.cpp has the version
if(PROJECT_IS_TOP_LEVEL)
  find_package(konductor-plugin-api 1.7 REQUIRED COMPONENTS official)
endif()

konductor_official_plugin(semaphore SOURCES codec.cpp decide.cpp keys.cpp newest_work.cpp served_keys.cpp LINK konductor::order)
