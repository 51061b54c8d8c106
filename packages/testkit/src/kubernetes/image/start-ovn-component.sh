#!/bin/bash
# The four containers of the variant "split". Each database decides by itself whether it creates a cluster.
# shellcheck disable=SC2154 # The scripts that it reads set the variables.
set -euo pipefail
. /kube-ovn/common.sh
. /kube-ovn/prepare-db.sh
listen=::
[ "$ENABLE_BIND_LOCAL_IP" = false ] || listen=$POD_IP
choose_model

# watch PID_FILE: ends the container when that process has ended.
watch() {
  while [ -e "/proc/$(cat "$1")/cmdline" ]; do pause 5; done
  exit 1
}

# Prints the member to join: a leader, any member of a cluster, or the first in NODE_IPS.
remote_of() {
  local address leader
  leader=$(leader_among "$1" "$(peers | paste -sd,)" 2>/dev/null)
  [ -z "$leader" ] || { echo "$leader" && return; }
  for address in $(peers); do
    if [[ $(server_column "$1" "$address" cid 2>/dev/null) =~ [0-9a-f-]{36} ]] && is_id "${BASH_REMATCH[0]}"; then
      echo "$address" && return
    fi
  done
  echo "${NODE_IPS%%,*}"
}

case $OVN_CENTRAL_COMPONENT in
nb | sb)
  key=$OVN_CENTRAL_COMPONENT
  rm -f "/var/run/ovn/ovn${key}_db.pid"
  prepare "$key" "$listen"
  [ -e "/etc/ovn/ovn${key}_local_config.db" ] || create_listener "$key" "$listen"
  remote=${NODE_IPS%%,*}
  ovsdb-tool db-is-standalone "/etc/ovn/ovn${key}_db.db" 2>/dev/null || remote=$(remote_of "$key")
  [ "$remote" != "$POD_IP" ] || remote=
  add_options "$key" "$listen" "$remote"
  start_server "$key"
  chmod 600 /etc/ovn/* || true
  watch "/var/run/ovn/ovn${key}_db.pid"
  ;;
northd)
  rm -f /var/run/ovn/ovn-northd.pid
  until control nb version && control sb version; do pause 5; done
  for key in nb sb; do add_options $key "$listen"; done
  $ctl "${options[@]}" start_northd
  watch /var/run/ovn/ovn-northd.pid
  ;;
manager) exec /kube-ovn/watch-leaders.sh ;;
esac
