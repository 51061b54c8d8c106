#!/bin/sh
# northd.sh start FOLDER NORTHBOUND SOUTHBOUND | pause FOLDER: a service manager for the ovn-northd of a folder.
set -eu
cd "$2"
[ "$1" = start ] || exec ovs-appctl -t "$PWD/ovn-northd.ctl" pause
exec ovn-northd --ovnnb-db="$3" --ovnsb-db="$4" --unixctl="$PWD/ovn-northd.ctl" --pidfile="$PWD/ovn-northd.pid" \
  --log-file="$PWD/ovn-northd.log" --detach --no-chdir -vconsole:off -vfile:info </dev/null >/dev/null 2>&1
