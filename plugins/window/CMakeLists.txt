cmake_minimum_required(VERSION 4.4)
project(window LANGUAGES CXX) # entry.cpp has the version
if(PROJECT_IS_TOP_LEVEL)
  find_package(konductor-plugin-api 1.7 REQUIRED COMPONENTS official)
endif()

konductor_official_plugin(window
  SOURCES calendar.cpp codec.cpp days.cpp decide.cpp range_reader.cpp ranges.cpp schedule.cpp until.cpp zones.cpp)
