#!/bin/sh
# unit.sh start|stop|restart HOME nb|sb: what systemd and ovn-ctl do for one loopback server.
set -u
# As with systemctl, jobs run one after another, and a job continues if its caller is killed.
[ $# -eq 4 ] || exec setsid -w flock -o -w 120 "$2/$3.conf" sh "$0" "$@" locked
home=$2
file=$home/state/ovn$3_db.db
run=$home/run/ovn$3_db
log=$home/log/ovsdb-server-$3.log
# Sets name, schema, listen, address and first, and with TLS the options in tls. It may set further options,
# and programs, the PATH of another release.
. "$home/$3.conf"
PATH=${programs:+$programs:}$(cat "$home/../path")

runs() {
  { read -r pid <"$run.pid"; } 2>/dev/null && grep -qsF "$run.ctl" "/proc/$pid/cmdline"
}
# Waits 5 s at most. A process that has ended stays in the list until its parent notices, and its threads end last.
ends() {
  tries=0
  while { read -r stat <"/proc/$pid/stat"; } 2>/dev/null; do
    set -- "/proc/$pid/task/"*
    case "$#:$stat" in 1:*") Z "*) return 0 ;; esac
    [ $((tries += 1)) -le 250 ] || return 1
    sleep 0.02
  done
}
stop() {
  runs || return 0
  # A leader hands its leadership over before it exits. A frozen server would not answer.
  if grep -qsF ") T " "/proc/$pid/stat" || ! ovs-appctl -T 5 -t "$run.ctl" exit 2>/dev/null; then
    { kill -TERM "$pid" && kill -CONT "$pid"; } 2>/dev/null
  fi
  ends || { kill -KILL "$pid"; ends; }
}
start() {
  runs && return 0
  mkdir -p "$home/state" "$home/run"
  if [ -e "$file" ]; then :
  elif [ "$address" = "$first" ]; then ovsdb-tool create-cluster "$file" "$schema" "$address"
  else ovsdb-tool join-cluster "$file" "$name" "$address" "$first"
  fi
  # shellcheck disable=SC2086
  ovsdb-server "$file" --remote="punix:$run.sock" --remote="$listen" ${tls-} ${options-} \
    --unixctl="$run.ctl" --pidfile="$run.pid" -vconsole:off --log-file="$log" --detach -vsyslog:off -vfile:info \
    </dev/null >/dev/null 2>>"$log" && return 0
  echo "the server of $file did not start; see $log" >&2
  return 1
}
case "$1" in
start) start ;;
stop) stop ;;
restart) stop && start ;;
*) exit 64 ;;
esac
