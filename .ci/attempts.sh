# shellcheck shell=bash
# The record of the attempts of .ci/release since the newest release, and the rule that decides which stages must run.
# The caller's working directory is the root of the clone. docs/development/release-run.md explains the rule.

newest_release=$(awk '!/^#/ { commit = $1 } END { print commit }' .mvn/releases.txt)
# Each line has a stage, a commit, a base seed, and "passed" or "failed".
attempts=.nexus/ci/release/attempts-since-$newest_release.txt
mkdir -p "$(dirname "$attempts")"
touch "$attempts"

# Usage: record_attempt STAGE COMMIT SEED RESULT
record_attempt() {
  echo "$*" >>"$attempts"
}

# Prints the commit, the seed and the result of a stage's last attempt, and the number of its attempts.
last_attempt() {
  awk -v stage="$1" -v last='- - none' '$1 == stage { last = $2 " " $3 " " $4; count++ } END { print last, count + 0 }' "$attempts"
}

# Prints the base seed of a stage's last attempt if that has failed.
failed_seed() {
  last_attempt "$1" | awk '$3 == "failed" { print $2 }'
}

# Prints the first input of a stage that differs between a commit and HEAD. Usage: changed_input STAGE COMMIT
changed_input() {
  local files
  files=$(git diff --name-only --no-renames "$2" HEAD -- 2>/dev/null) || { echo "the history, which lacks $2" && return; }
  awk -v stage="$1" '
    NR == FNR { if (NF && $1 !~ /^#/) { pattern[++rows] = $1; $1 = ""; stages[rows] = $0 " " }; next }
    NF {
      for (row = 1; row <= rows && $0 !~ pattern[row]; row++);
      if (row > rows || index(stages[row], " " stage " ") || index(stages[row], " all ")) { print; exit }
    }' .ci/stage-inputs.txt - <<<"$files"
}

# Prints why a stage must run on HEAD, or nothing if its last pass still counts.
reason_to_run() {
  local commit seed result changed
  read -r commit seed result _ < <(last_attempt "$1")
  case $result in
    none) echo "has not run" ;;
    failed) echo "failed with the base seed $seed" ;;
    *)
      changed=$(changed_input "$1" "$commit")
      if [ -n "$changed" ]; then echo "must run again after a change to $changed"; fi
      ;;
  esac
}

is_due() {
  [ -n "$(reason_to_run "$1")" ]
}

# Prints a line for each given stage. It fails if one of them must still run.
print_status() {
  local name commit count reason status=0
  printf '\n%-13s %-10s %8s  %s\n' stage commit attempts result
  for name; do
    read -r commit _ _ count < <(last_attempt "$name")
    reason=$(reason_to_run "$name")
    printf '%-13s %-10s %8d  %s\n' "$name" "$commit" "$count" "${reason:-passed}"
    if [ -n "$reason" ]; then status=1; fi
  done
  return "$status"
}
