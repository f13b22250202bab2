#!/bin/sh
# check_shared_object.sh FILE NAME: a plugin exports exactly one symbol, carries its note, and runs nothing when it is
# opened.
set -eu
file=$1 name=$2

fail() {
  echo "$file: $*" >&2
  exit 1
}

exported=$(nm -D --defined-only "$file" | awk '{print $NF}')
[ "$exported" = konductor_plugin_v1 ] || fail "exports [$exported], expected only konductor_plugin_v1"

readelf -nW "$file" | grep -q '^ *Konductor  *0x00000058' || fail "has no note of Konductor of 88 bytes"
readelf -p .note.konductor "$file" | grep -qw "$name" || fail "its note does not name $name"

# A sanitizer brings constructors and libraries of its own.
if nm -D --undefined-only "$file" | grep -Eq '__(asan|tsan|ubsan)_'; then exit 0; fi

# One entry is the compiler's own (frame_dummy), and on arm64 code with atomics has one of libgcc. Any other would be a
# constructor of the plugin.
own=8
if readelf -sW "$file" | grep -q ' init_have_lse_atomics$'; then own=16; fi
size=$(readelf -SW "$file" | awk '/ \.init_array /{for (i = 1; i < NF; ++i) if ($i == "INIT_ARRAY") print $(i + 3)}')
[ $((0x${size:-0})) -le $own ] || fail "runs constructors: .init_array is 0x$size bytes"

# On arm64, the stack protector reads a variable of glibc's loader.
others=$(readelf -d "$file" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p' | grep -Ev '^(lib(stdc\+\+|gcc_s|c|m)|ld-linux-aarch64)\.so' || true)
[ -z "$others" ] || fail "needs $others"
