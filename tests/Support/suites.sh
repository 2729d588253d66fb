# shellcheck shell=bash
# For tests/run: reads the table of suites, and runs one within its limit. The caller defines 'is_strict'.

suites=()
declare -A suite_tier suite_limit suite_needs suite_command
export RESULTS="${RESULTS:-artifacts/tests}"
# How long a suite that is ended may take to clean up.
grace="${GRACE:-30s}"

rows() { grep -vE '^(#|$)' "$1" || true; }

# read_suites FILE
read_suites() {
  local name tier limit needs command
  while read -r name tier limit needs command; do
    [[ $tier =~ ^(quick\&?|system\&?|long)$ && $limit =~ ^([1-9]|[12][0-9]|30)[ms]$ && -n $command ]] ||
      { echo "The suite '$name' in $1 needs a tier, a limit of at most 30m, its needs and a command."; exit 2; }
    suites+=("$name")
    suite_tier[$name]="$tier" suite_limit[$name]="$limit" suite_needs[$name]="$needs" suite_command[$name]="$command"
  done < <(rows "$1")
}

list_suites() {
  local name format='%-20s %-7s %-5s %-28s %s\n'
  # shellcheck disable=SC2059
  printf "$format" suite tier limit needs command
  for name in "${suites[@]}"; do
    # shellcheck disable=SC2059
    printf "$format" "$name" "${suite_tier[$name]}" "${suite_limit[$name]}" "${suite_needs[$name]}" \
      "${suite_command[$name]}"
  done
}

# Prints nothing if files have changed, since a pass then says nothing about the commit.
clean_commit() {
  local changes
  if changes="$(git status --porcelain 2>/dev/null)" && [ -z "$changes" ]; then git rev-parse HEAD; fi
}

# begin_run RESUMES. The state of a run is in files, because suites also run in the background.
begin_run() {
  is_resumed="$1" commit="$(clean_commit)" run="$(mktemp -d)"
  # shellcheck disable=SC2016
  on_exit 'rm -rf "$run"'
  mkdir -p "$RESULTS/passed"
  tally 0 0 0
  [ -z "$is_resumed" ] || [ -n "$commit" ] || echo "The checkout has uncommitted changes, so every suite runs."
  # Whatever a suite starts or mounts ends with its first process. /run/netns holds the named network namespaces.
  isolation=(unshare --pid --mount-proc --kill-child bash -c
    'mkdir -p /run/netns && mount -t tmpfs netns /run/netns && "$@"; exit' suite)
  "${isolation[@]}" true 2>/dev/null || isolation=()
}

# tally PASSED FAILED SKIPPED
tally() { echo "$@" >>"$run/tally"; }

end_run() {
  local passed failed skipped
  read -r passed failed skipped < <(awk '{ p += $1; f += $2; s += $3 } END { print p, f, s }' "$run/tally")
  [ ! -e "$run/failed" ] || echo "failed: $(xargs <"$run/failed")"
  echo "$SECONDS s in all; logs and the time of each test are in $RESULTS"
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0 && passed > 0))
}

report() { printf '%-20s %s\n' "$1" "$2"; }

# limited NAME LIMIT COMMAND: its output goes to the log.
limited() {
  # In the background, so that a signal interrupts the wait. Such a job ignores SIGINT, and some tests press Ctrl-C.
  SUITE_NAME="$1" timeout --kill-after="$grace" "$2" env --default-signal=INT "${isolation[@]}" bash -c "$3" \
    </dev/null >"$RESULTS/$1.log" 2>&1 &
  wait $! 2>/dev/null
}

# report_failure NAME WHY
report_failure() {
  report "$1" "FAILED$2"
  cat "$RESULTS/$1.log"
  echo "$1" >>"$run/failed"
}

# why_failed STATUS LIMIT SECONDS
why_failed() {
  local limit_seconds="${2%s}"
  [[ $2 != *m ]] || limit_seconds=$((${2%m} * 60))
  if (($3 >= limit_seconds)); then echo ": ended at its limit of $2"; else echo " with exit code $1 ($3 s)"; fi
}

# step NAME LIMIT COMMAND: prepares the suites, and is no test.
step() {
  local started=$SECONDS status=0
  limited "$@" || status=$?
  [ $status != 0 ] || { report "$1" "ok ($((SECONDS - started)) s)"; return; }
  report_failure "$1" "$(why_failed $status "$2" $((SECONDS - started)))"
  tally 0 1 0
  return 1
}

# unexcused LOG: the lines 'skipped: NAME: REASON' that tests/may-skip does not cover.
unexcused() {
  sed -n 's/^skipped: //p' "$1" | grep -vFf <(rows tests/may-skip | awk '{ print $1 }') || true
}

has_passed_before() { [ -n "$commit" ] && [ "$(cat "$RESULTS/passed/$1" 2>/dev/null)" = "$commit" ]; }

# provide NAME: sets 'lacking' to what the suite lacks. A need '@OTHER' is what another suite makes, which runs first.
provide() {
  local need wanted=()
  IFS=, read -ra wanted <<<"${suite_needs[$1]#-}"
  for need in "${wanted[@]}"; do
    if [[ $need == @* ]]; then
      has_passed_before "${need#@}" || run_suite "${need#@}"
      has_passed_before "${need#@}" || [ -e "$run/${need#@}.ok" ] || lacking="needs the suite ${need#@} to pass"
    else
      lacking="$(needs "$need")" || true
    fi
    [ -z "$lacking" ] || return 0
  done
}

# run_suite NAME. Exit code 77 means skipped. A log that ends with 'N passed, N failed, N skipped' counts as that.
# A line 'note: TEXT' in it is shown even if the suite passes.
run_suite() {
  local name="$1" log="$RESULTS/$1.log" lacking='' status=0 started seconds passed=1 failed=0 skipped=0
  mkdir "$run/$name" 2>/dev/null || return 0
  if [ -n "$is_resumed" ] && has_passed_before "$name"; then
    report "$name" "has passed on this commit"
    tally 1 0 0
    return
  fi
  provide "$name"
  rm -f "$RESULTS/passed/$name"
  started=$SECONDS
  if [ -n "$lacking" ]; then
    echo "$lacking" >"$log"
    status=77
  else
    limited "$name" "${suite_limit[$name]}" "${suite_command[$name]}" || status=$?
  fi
  seconds=$((SECONDS - started))

  if [[ $(tail -n 1 "$log") =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
    passed=${BASH_REMATCH[1]} failed=${BASH_REMATCH[2]} skipped=${BASH_REMATCH[3]}
  elif [ $status != 0 ]; then
    passed=0
  fi
  if [ $status = 77 ]; then
    lacking="$(tail -n 1 "$log")" skipped=1 status=0
    echo "skipped: $name: $lacking" >>"$log"
  fi
  judge
}

# The verdict on the suite that run_suite has run. It uses that function's variables.
judge() {
  local skips; skips="$(unexcused "$log")"
  if [ "$status" != 0 ]; then
    report_failure "$name" "$(why_failed "$status" "${suite_limit[$name]}" "$seconds")"
    ((failed > 0)) || failed=1
  elif [ -n "$skips" ] && is_strict; then
    report "$name" "FAILED: it skipped what tests/may-skip does not list"$'\n'"$skips"
    echo "$name" >>"$run/failed"
    failed=1
  elif [ -n "$lacking" ]; then
    report "$name" "skipped: $lacking"
  else
    # With a word, most suites have no matching project.
    ((passed + skipped == 0)) || report "$name" "ok ($seconds s)$(sed -n 's/^note: /; /p' "$RESULTS/$name.log")"
    [ -z "$skips" ] || echo "skipped: ${skips//$'\n'/$'\nskipped: '}"
    touch "$run/$name.ok"
    # A file that changed during the suite may have been part of it.
    [[ -n $skips$ONLY || -z $commit || $commit != "$(clean_commit)" ]] || echo "$commit" >"$RESULTS/passed/$name"
  fi
  tally "$passed" "$failed" "$skipped"
}
