# All that `make demo` and `make test` need, for any Linux and without root.
# packaging/setup makes this environment with micromamba, mamba or conda, if it cannot install Debian's packages,
# or if the machine's compiler, CMake or Python is too old.
name: konductor
channels:
  - conda-forge
  - nodefaults
dependencies:
  # The build
  - gcc >=16
  - gxx >=16
  - binutils
  - cmake >=4.4
  - ninja
  - make
  - ccache
  - libboost-devel >=1.81
  - openssl >=3
  - nlohmann_json
  - yaml-cpp
  - spdlog >=1.15
  - fmt
  - cli11
  # The scripts. packaging/setup installs Go and the packages for Python from PyPI.
  - python 3.14.*  # as in .python-version
  # The tests
  - gtest
  - gmock
  - git
  - jq
  - curl
  - tmux
  - perl
