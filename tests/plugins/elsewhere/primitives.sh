#!/bin/sh
# primitives.sh PROJECT BUILD: builds some of the product's plugins as a third party would, from their own sources and
# the installed plugin API alone, and loads them with kondctl of the build tree BUILD. It also compiles all
# installed headers as C++17, which is all that the plugin API may require.
set -eu
project=$1 build=$2
kinds="once pool ratelimit rwlock window"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

cmake --install "$build" --component dev --prefix "$work/usr" >"$work/installed"
for kind in $kinds; do
  mkdir -p "$work/plugins/$kind-alone"
  cp -r "$project/plugins/$kind" "$work/plugins/$kind-alone"
done
for header in "$work"/usr/include/konductor/*.hpp; do
  echo "#include <konductor/${header##*/}>"
done >"$work/plugins/headers.cpp"
# The templates of releases before the freeze ask for version 0.1.
cat >"$work/plugins/CMakeLists.txt" <<END
cmake_minimum_required(VERSION 3.25)
project(primitives LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_EXTENSIONS OFF)
find_package(konductor-plugin-api 0.1 REQUIRED)
foreach(kind $kinds)
  file(GLOB sources \${kind}-alone/\${kind}/*.cpp)
  list(FILTER sources EXCLUDE REGEX "_test[.]cpp")
  konductor_add_plugin(\${kind} SOURCES \${sources})
  target_include_directories(\${kind} PRIVATE \${kind}-alone)
  set_target_properties(\${kind} PROPERTIES UNITY_BUILD ON)
endforeach()
add_library(headers OBJECT headers.cpp)
target_link_libraries(headers PRIVATE konductor::plugin_api)
target_compile_options(headers PRIVATE -pedantic-errors)
set_target_properties(headers PROPERTIES CXX_STANDARD 17)
END
cmake -S "$work/plugins" -B "$work/build" -DCMAKE_PREFIX_PATH="$work/usr"
cmake --build "$work/build"
loaded=$("$build/bin/kondctl" --plugin-dir "$work/build/lib/konductor/1" plugin list -o name | xargs)
[ "$loaded" = "$kinds" ] || {
  "$build/bin/kondctl" --plugin-dir "$work/build/lib/konductor/1" plugin list
  exit 1
}
