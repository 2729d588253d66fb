# shellcheck shell=bash
# What the shell tests share. Source it first; it makes every unchecked error fatal. See docs/testing.md.
set -euo pipefail
export PATH="$PATH:/usr/sbin:/sbin"
checkout="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
# shellcheck disable=SC2034
program="${AKKAHA:-$checkout/src/AkkaHa.Cli/bin/Release/net11.0/akkaha}"

# needs NEED...: exits as skipped unless each is there. A need is 'root', a program, an absolute path, or '$VARIABLE'.
needs() {
  local need missing=()
  for need in "$@"; do
    case "$need" in
      root) [ "$(id -u)" = 0 ] ;;
      /*) [ -e "$need" ] ;;
      \$*) printenv "${need#\$}" >/dev/null ;;
      *) command -v "$need" >/dev/null ;;
    esac || missing+=("$need")
  done
  [ ${#missing[@]} = 0 ] || { echo "needs ${missing[*]}"; exit 77; }
}

say() { printf '%5d s  %s\n' $SECONDS "$*"; }

# A script redefines this to print what helps to understand its failure.
diagnose() { :; }

# fail MESSAGE
fail() {
  # The diagnosis may fail too, and must not start another.
  [ -n "${is_diagnosing:-}" ] || (is_diagnosing=1; diagnose) || true
  say "FAILED: $*"
  exit 1
}

# expect WHAT EXPECTED ACTUAL
expect() { [ "$2" = "$3" ] || fail "$1: expected '$2', got '$3'"; }

# within SECONDS COMMAND...: repeats the command every $PAUSE seconds until it succeeds.
within() {
  local deadline=$((SECONDS + $1))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || fail "timed out after $1 s: ${*:2}"
    sleep "${PAUSE:-2}"
  done
}

# await COMMAND...: the same, with the script's own limit.
await() { within "${await_seconds:-300}" "$@"; }

# on_exit SCRIPT: runs it however this script ends. The last one registered runs first, and none stops the others.
cleanups=()
on_exit() {
  cleanups=("$1" "${cleanups[@]}")
  trap run_cleanups EXIT
}

run_cleanups() {
  local cleanup
  for cleanup in "${cleanups[@]}"; do eval "$cleanup" || true; done
}

# on MACHINE COMMAND...: for tests/machines. A script whose hosts have no SSH redefines it.
on() { "$checkout/tests/machines/machine" ssh "$@"; }

# These read the output of the script's function 'akkaha'.
# shows PATTERN ARGUMENT...
shows() { akkaha "${@:2}" | grep -E "$1"; }
# count LINES PATTERN ARGUMENT...
count() { [ "$(akkaha "${@:3}" | grep -cE "$2")" = "$1" ]; }
show_cluster() { akkaha status; akkaha events --since 1h | tail -n 30; }
