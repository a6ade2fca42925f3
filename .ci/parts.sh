# Runs and times the parts of `.ci/long`, `.ci/search` and `.ci/release`. A part is a function, which its script lists in one of two arrays:
# `single_core` parts run side by side, one per core, and `multi_core` parts then run one at a time.
# `.ci/release` sets RELEASE_COMMIT. Each part's result and output are then kept in .cache/release, so that a later call can continue.
# shellcheck shell=bash disable=SC2154

# Each test gets two hours, because some of them check thousands of cases.
run_tests() { vitest run --testTimeout=7200000 "$@"; }

simulate() { npm run --silent simulate -- "$@"; }

elapsed_since() { echo "$(((SECONDS - $1) / 60)) min $(((SECONDS - $1) % 60)) s"; }

# A result says nothing about a release if other code was checked.
is_unchanged() {
  [ -z "${RELEASE_COMMIT:-}" ] || [ "$(git rev-parse HEAD)$(git status --porcelain)" = "$RELEASE_COMMIT" ] ||
    { echo "The files differ from commit $RELEASE_COMMIT. Commit your changes, and start again." >&2 && return 1; }
}

# Labels each line of output with the part's name, because other parts may be printing too.
run_part() {
  local start=$SECONDS result=ok line
  set -uo pipefail
  if grep -qsE "^(${final_results:-ok}):" "$results/$1"; then
    echo "$(cat "$results/$1"), in an earlier call: see $results/$1.log" | tee -a "$summary"
    return
  fi
  echo "started: $1"
  "$1" 2>&1 | tee -a "$results/$1.log" | while IFS= read -r line || [ -n "$line" ]; do printf '[%s] %s\n' "$1" "$line"; done || result=FAILED
  is_unchanged || result=FAILED
  echo "$result: $1 ($(elapsed_since "$start"))" | tee "$results/$1" | tee -a "$summary"
}

# Runs the named parts, or all of them. A failing part does not stop the others.
run_parts() {
  local all=(${single_core[@]+"${single_core[@]}"} "${multi_core[@]}") side_by_side=() alone=() part
  [ $# -gt 0 ] || set -- "${all[@]}"
  for part; do
    if [[ " ${single_core[*]:-} " == *" $part "* ]]; then
      side_by_side+=("$part")
    elif [[ " ${multi_core[*]} " == *" $part "* ]]; then
      alone+=("$part")
    else
      echo "There is no part '$part'. Use any of these: ${all[*]}" >&2 && exit 2
    fi
  done

  # Each part chooses its own seeds and cases, whatever the caller has exported.
  unset SLUICE_SEED SLUICE_SEEDS SLUICE_CASES SLUICE_TESTS
  npm run --silent setup || exit
  export PATH="$PWD/node_modules/.bin:$PATH"
  .ci/programs || exit
  npm run --silent build || exit

  scratch=$(mktemp -d)
  trap 'rm -rf "$scratch"' EXIT
  # Many tests start Node processes, so share a compile cache between them.
  export summary=$scratch/summary NODE_COMPILE_CACHE=$scratch/compiled
  export results=$scratch/results
  [ -z "${RELEASE_COMMIT:-}" ] || results=$PWD/.cache/release/$RELEASE_COMMIT/$(basename "$0")
  mkdir -p "$results"
  export -f is_unchanged run_part run_tests simulate elapsed_since ${single_core[@]+"${single_core[@]}"}

  [ ${#side_by_side[@]} -eq 0 ] ||
    printf '%s\n' "${side_by_side[@]}" | xargs -P "$(node -p 'String(os.availableParallelism())')" -I PART bash -c 'run_part PART'
  [ ${#alone[@]} -eq 0 ] || for part in "${alone[@]}"; do run_part "$part"; done

  # Count the successes, because a part that was killed has recorded nothing.
  local passed
  passed=$(grep -c '^ok' "$summary")
  echo && cat "$summary"
  echo "$passed of $# parts passed in $(elapsed_since 0)"
  [ "$passed" = $# ]
}
