konductor_library(base
  SOURCES
    error.cpp
  HEADERS
    error.hpp
  LINK
    Boost::headers
    konductor_fmt)
