#!/bin/bash
# group.sh COMMAND...: runs a command in a new control group below the present one, and removes the group afterwards.
set -euo pipefail
read -r top < <(findmnt --noheadings --types cgroup2 --output TARGET)
parent=$top$(sed -n 's/^0:://p' /proc/self/cgroup)

remove_if_empty() {
  if grep -qs 'populated 0' "$1/cgroup.events"; then find "$1" -depth -type d -delete; fi
}

# The lock keeps other labs from removing the new group before it has its first process.
exec 9<"$parent"
flock 9
# A lab leaves its empty group behind only if this script is killed with it.
for old in "$parent"/ovnha-lab-*; do remove_if_empty "$old"; done
group=$(mktemp --directory "$parent/ovnha-lab-XXXXXXXX")

# Ctrl-C ends the command. This script stays to clean up.
trap : INT TERM HUP
status=0
(
  echo 0 >"$group/cgroup.procs"
  flock --unlock 9
  exec "$@" 9<&-
) || status=$?

for _ in {1..300}; do
  grep -qs 'populated 1' "$group/cgroup.events" || break
  sleep 0.1
done
flock 9
remove_if_empty "$group"
exit "$status"
