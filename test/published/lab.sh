#!/usr/bin/env bash
# Runs a command beside Northbound and Southbound clusters on the hosts 10.0.0.1, 10.0.0.2 and 10.0.0.3, as the manual describes them.
# published.mjs starts this script in namespaces of its own: it sees other networks, /run and /var than the machine, and everything
# it starts ends with it.
set -euo pipefail

ip link set lo up
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /var
mkdir -p /run/ovn /var/lib/ovn /var/backups/ovn /var/log /var/tmp
# Each run has new clusters, which the memory of an earlier run would take for strangers.
export XDG_STATE_HOME=/var/tmp/state

start_member() { # HOST DATABASE SHORT_NAME CLIENT_PORT RAFT_PORT SCHEMA
  local ip=10.0.0.$1 file=/var/lib/ovn/ovn$3_db.db control=/run/ovn/ovn$3_db.ctl
  if [ "$1" -ne 1 ]; then file=/var/lib/ovn/ovn$3_db.$1.db control=/run/ovn/ovn$3_db.$1.ctl; fi
  if [ "$1" -eq 1 ]; then
    ovsdb-tool create-cluster "$file" "$6" "tcp:$ip:$5"
  else
    ovsdb-tool join-cluster "$file" "$2" "tcp:$ip:$5" "tcp:10.0.0.1:$5"
  fi
  ovsdb-server --detach --no-chdir --pidfile="$control.pid" --log-file="$control.log" -vconsole:off \
    --unixctl="$control" --remote="ptcp:$4:$ip" "$file"
}

for host in 1 2 3; do
  ip address add "10.0.0.$host/32" dev lo
  start_member "$host" OVN_Northbound nb 6641 6643 /usr/share/ovn/ovn-nb.ovsschema
  start_member "$host" OVN_Southbound sb 6642 6644 /usr/share/ovn/ovn-sb.ovsschema
done
for host in 1 2 3; do
  ovsdb-client --timeout=30 wait "tcp:10.0.0.$host:6641" OVN_Northbound connected
  ovsdb-client --timeout=30 wait "tcp:10.0.0.$host:6642" OVN_Southbound connected
done
ovn-northd --detach --no-chdir --unixctl=/run/northd.ctl -vconsole:off \
  --ovnnb-db=tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,tcp:10.0.0.3:6641 --ovnsb-db=tcp:10.0.0.1:6642,tcp:10.0.0.2:6642,tcp:10.0.0.3:6642
# An example of the README writes this file, and overwrites none.
rm -f nb-backup.db
cp /var/lib/ovn/ovnnb_db.db nb1.db
cp /var/lib/ovn/ovnnb_db.2.db nb2.db
cp /var/lib/ovn/ovnnb_db.3.db nb3.db

# A switch with dummy devices, which needs no kernel module.
switch=/run/own-switch
mkdir "$switch"
ovsdb-tool create "$switch/conf.db" /usr/share/openvswitch/vswitch.ovsschema
OVS_RUNDIR=$switch ovsdb-server --detach --no-chdir -vconsole:off --remote="punix:$switch/db.sock" "$switch/conf.db"
ovs-vsctl --db="unix:$switch/db.sock" --no-wait init
OVS_RUNDIR=$switch ovs-vswitchd --detach --no-chdir -vconsole:off --enable-dummy=override --disable-system "unix:$switch/db.sock"

"$@"
