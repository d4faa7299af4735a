#!/usr/bin/env bash
# shellcheck disable=SC2154
# Usage: sourced by scripts/cluster
#
# The part of scripts/cluster that chooses the program of the nodes: HEDGEHOGDB, the release build, or the debug build
# of `make test`. From a `run` with a debug build until one without, DATA/unoptimized has the path of that program, so
# that the other commands use it, too.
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
    *) [ ! -e "$unoptimized_mark" ] || binary=$(cat "$unoptimized_mark") ;;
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

is_debug_build() { [[ $binary == */debug/hedgehogdb ]]; }

runs_debug_build() { [[ $(command_of "$(pid_of "$1")") == */debug/hedgehogdb\ * ]]; }

need_build() {
    [ ! -x "$binary" ] || return 0
    if is_debug_build; then fail "there is no executable $binary; run make run-cluster, with or without OPTIMIZE=0."; fi
    fail "there is no executable $binary; run make build."
}

remember_program() {
    if is_debug_build; then printf '%s\n' "$binary" >"$unoptimized_mark"; else rm -f "$unoptimized_mark"; fi
}

# Succeeds if a running node is optimized and is not to be, or the reverse.
runs_other_build() {
    if is_debug_build; then
        if runs_debug_build "$1"; then return 1; fi
    else
        runs_debug_build "$1"
    fi
}

# Prints the names of the running nodes whose program is a debug build.
unoptimized_nodes() {
    local number
    for number in $(running_nodes); do
        if runs_debug_build "$number"; then echo "node-$number"; fi
    done
}

# Prints the path of the hedgehogctl that belongs to the nodes, as the user would type it.
control_path() {
    local path
    path=$(dirname "$binary")/hedgehogctl
    printf '%s' "${path#"$PWD"/}"
}
