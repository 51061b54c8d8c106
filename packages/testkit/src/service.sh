#!/bin/sh
# service.sh start|stop|exit|restart FOLDER [tcp:PORT] [--OPTION...]: a service manager for the ovsdb-server of FOLDER/db.db. All may be repeated.
# A site file names it where yours names systemctl or kubectl. FOLDER/../path holds the PATH in which the server is found.
set -u
cd "$2" || exit 1
verb=$1 port=
shift 2
case "${1-}" in --*) ;; *) port=${1-} && shift $(($# > 0)) ;; esac
alive() {
  [ -s pid ] || return 1
  # A process that has ended stays in the list until its parent notices.
  case "$(cat "/proc/$(cat pid)/stat" 2>/dev/null)" in "" | *") Z "*) return 1 ;; esac
}
stop() {
  alive || return 0
  # With exit, a leader hands its leadership over first. With a signal, it does not.
  { [ "$1" = exit ] && ovs-appctl -t "$PWD/ctl" exit; } || kill "$(cat pid)"
  while alive; do sleep 0.02; done
}
start() {
  alive && return 0
  [ -e db.db ] || { echo "no db.db" >&2; exit 1; }
  PATH=$(cat ../path)
  exec ovsdb-server db.db --remote="punix:$PWD/db.sock" ${port:+"--remote=p$port:127.0.0.1"} "$@" --unixctl="$PWD/ctl" --pidfile="$PWD/pid" \
    --log-file="$PWD/log" --detach --no-chdir -vconsole:off -vfile:info </dev/null >/dev/null 2>&1
}
case "$verb" in
start) start "$@" ;;
stop | exit) stop "$verb" ;;
restart) stop exit && start "$@" ;;
*) exit 64 ;;
esac
