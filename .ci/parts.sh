# Runs and times the parts of `.ci/long` and `.ci/search`. A part is a function, which its script lists in one of two arrays:
# `single_core` parts run side by side, one per core, and `multi_core` parts then run one at a time.
# shellcheck shell=bash disable=SC2154

# Each test gets two hours, because some of them check thousands of cases.
run_tests() { vitest run --testTimeout=7200000 "$@"; }

simulate() { npm run --silent simulate -- "$@"; }

elapsed_since() { echo "$(((SECONDS - $1) / 60)) min $(((SECONDS - $1) % 60)) s"; }

# Labels each line of output with the part's name, because other parts may be printing too.
run_part() {
  local start=$SECONDS result=ok line
  set -uo pipefail
  echo "started: $1"
  "$1" 2>&1 | while IFS= read -r line || [ -n "$line" ]; do printf '[%s] %s\n' "$1" "$line"; done || result=FAILED
  echo "$result: $1 ($(elapsed_since "$start"))" | tee -a "$summary"
}

# Runs the named parts, or all of them. A failing part does not stop the others.
run_parts() {
  local all=("${single_core[@]}" "${multi_core[@]}") side_by_side=() alone=() part
  [ $# -gt 0 ] || set -- "${all[@]}"
  for part; do
    if [[ " ${single_core[*]} " == *" $part "* ]]; then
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
  export -f run_part run_tests simulate elapsed_since "${single_core[@]}"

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
