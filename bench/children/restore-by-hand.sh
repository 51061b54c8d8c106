#!/bin/sh
# Makes a cluster of three as an operator's script does:
# restore-by-hand.sh SERVICE nb|sb SOURCE TIMER NORTHD (FOLDER REMOTE ADDRESS) for each member.
# SERVICE starts and stops the server of a folder; each FOLDER has a member's db.db, or has lost it.
# SOURCE is a backup, or the word "survivor" for the file of the first member.
# NORTHD is the control socket of an ovn-northd that has seen the old cluster, or empty.
set -eu
service=$1 key=$2 source=$3 timer=$4 northd=$5 database=OVN_Northbound
[ "$key" = nb ] || database=OVN_Southbound
shift 5
connected() { ovsdb-client --timeout=600 wait "unix:$1/db.sock" "$database" connected; }
each() {
  verb=$1
  shift
  while [ $# -gt 0 ]; do
    case $verb in
    stop) sh "$service" exit "$1" "$2" ;;
    away) [ ! -e "$1/db.db" ] || mv "$1/db.db" "$1/db.old" ;;
    esac
    shift 3
  done
}
each stop "$@"
each away "$@"
if [ "$source" = survivor ]; then
  source=$1/standalone.db
  ovsdb-tool cluster-to-standalone "$source" "$1/db.old"
fi
first=$3
ovsdb-tool --election-timer="$timer" create-cluster "$1/db.db" "$source" "$first" 2>/dev/null
sh "$service" start "$1" "$2"
connected "$1"
# It refuses the low log index of the new cluster. After the reset it can work while the others join.
[ -z "$northd" ] || ovs-appctl -t "$northd" "$key-cluster-state-reset" &
reset=$!
shift 3
while [ $# -gt 0 ]; do
  ovsdb-tool join-cluster "$1/db.db" "$database" "$3" "$first"
  sh "$service" start "$1" "$2"
  connected "$1"
  shift 3
done
wait "$reset"
