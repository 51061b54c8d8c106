# first-backup.sh DIRECTORY MARKER: takes a full backup when the pod arrives on a node that has none from the last day.
set -u
# The work runs in the background, because a shell delays its traps until the foreground command ends.
trap 'exit 0' TERM
pause=60
# The marker survives a reboot, after which the running cluster may be an empty one.
until [ -e "$2" ]; do
  # Meanwhile the keeper records which cluster is the site's own, and "helm install" takes its backup.
  sleep 30
  if find "$1" -maxdepth 1 -name '*.manifest.json' -mtime -1 | grep -q .; then
    touch "$2"
  elif ! ovnha backup take --gzip; then
    # Each attempt may read both databases, so a lasting failure is retried only about once an hour.
    sleep "$pause"
    [ "$pause" -ge 3600 ] || pause=$((pause * 2))
  fi
done &
sleep infinity &
wait
