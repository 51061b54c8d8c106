#!/bin/bash
# crash.sh UNIT...: kills the processes of units, and leaves the units failed, as they are after too many crashes.
set -euo pipefail
# Two calls at once would remove each other's settings.
exec 9>/run/crash.lock
flock 9

for unit; do
  mkdir -p "/run/systemd/system/$unit.service.d"
  printf '[Service]\nRestart=no\n' >"/run/systemd/system/$unit.service.d/crash.conf"
done
systemctl daemon-reload

for unit; do
  until [[ $(systemctl is-active "$unit") =~ ^(inactive|failed)$ ]]; do
    # This fails if the processes have just ended.
    systemctl kill --signal=KILL "$unit" || :
    sleep 0.05
  done
done

rm /run/systemd/system/*.service.d/crash.conf
systemctl daemon-reload
