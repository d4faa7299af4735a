#!/usr/bin/env bash
# shellcheck disable=SC2154
# Usage: sourced by scripts/cluster
#
# The part of scripts/cluster that chooses the program of the nodes: HEDGEHOGDB, the release build, or the debug build
# of `make test`. The file DATA/unoptimized exists from a `run` with OPTIMIZE=0 until one without, so that the other
# commands start the same program.
set -euo pipefail

unoptimized_mark=$data/unoptimized
release_program=$PWD/.build/release/hedgehogdb
debug_program=${SWIFTPM_BUILD_DIR:-.build-tests}/debug/hedgehogdb
[[ $debug_program == /* ]] || debug_program=$PWD/$debug_program

# Sets `binary` for the command $1 of scripts/cluster.
choose_program() {
    binary=$release_program
    case $1 in
    build | run) [ "${OPTIMIZE:-1}" != 0 ] || binary=$debug_program ;;
    *) [ ! -e "$unoptimized_mark" ] || binary=$debug_program ;;
    esac
    binary=${HEDGEHOGDB:-$binary}
}

build_program() {
    [ -z "${HEDGEHOGDB:-}" ] || return 0
    if [ "$binary" = "$debug_program" ]; then
        scripts/build-debug hedgehogdb hedgehogctl
        return
    fi
    [ -e "$binary" ] || echo "The first build takes some minutes. With OPTIMIZE=0, it takes less than half as long."
    scripts/build
}

need_build() {
    [ ! -x "$binary" ] || return 0
    [ "$binary" != "$debug_program" ] || fail "there is no executable $binary; run make run-cluster OPTIMIZE=0."
    fail "there is no executable $binary; run make build."
}

remember_program() {
    if [ "$binary" = "$debug_program" ]; then : >"$unoptimized_mark"; else rm -f "$unoptimized_mark"; fi
}

# Prints the one of our two builds that a running node is to leave for the other; nothing if it is to stay.
replaced_program() {
    [ -z "${HEDGEHOGDB:-}" ] || return 0
    local program
    for program in "$release_program" "$debug_program"; do
        if [[ $program != "$binary" && $(command_of "$(pid_of "$1")") == "$program "* ]]; then echo "$program"; fi
    done
}

# Prints the names of the running nodes whose program is a debug build.
unoptimized_nodes() {
    local number
    for number in $(running_nodes); do
        if [[ $(command_of "$(pid_of "$number")") == */debug/hedgehogdb\ * ]]; then echo "node-$number"; fi
    done
}

# Prints the path of the hedgehogctl that belongs to the nodes, as the user would type it.
control_path() {
    local path
    path=$(dirname "$binary")/hedgehogctl
    printf '%s' "${path#"$PWD"/}"
}
