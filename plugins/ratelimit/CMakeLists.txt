cmake_minimum_required(VERSION 4.4)
project(ratelimit LANGUAGES CXX) # entry.cpp has the version
if(PROJECT_IS_TOP_LEVEL)
  find_package(konductor-plugin-api 1.7 REQUIRED COMPONENTS official)
endif()

konductor_official_plugin(ratelimit SOURCES buckets.cpp codec.cpp decide.cpp describe.cpp)
