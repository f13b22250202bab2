# All that `make demo` and `make test` need, for any Linux and without root.
# packaging/setup makes this environment with micromamba, mamba or conda, if it cannot install Debian's packages,
# or if the machine's compiler, CMake or Python is too old.
name: konductor
channels:
  - conda-forge
  - nodefaults
dependencies:
  # The build
  - gcc 16.2.*
  - gxx 16.2.*
  - binutils 2.46.*
  - cmake 4.4.*
  - ninja 1.13.*
  - make 4.4.*
  - ccache 4.14.*
  - libboost-devel 1.91.*
  - openssl 3.6.*
  - nlohmann_json 3.12.*
  - yaml-cpp 0.8.*
  - spdlog 1.17.*
  - fmt 12.1.*
  - cli11 2.7.*
  # The scripts. packaging/setup installs Go and the packages for Python from PyPI.
  - python 3.14.*  # as in .python-version
  # The tests
  - gtest 1.17.*
  - gmock 1.17.*
  - git 2.56.*
  - jq 1.8.*
  - curl 8.23.*
  - tmux 3.6a
  - perl 5.44.*
