#!/bin/bash
# start-openstack.sh nb|sb|northd: a container of openstack-helm. KUBERNETES.md lists the behaviours that it imitates.
. /kube-ovn/common.sh
# The pods use the network of their nodes, where Kube-OVN has the usual ports.
client_port=([nb]=7641 [sb]=7642) raft_port=([nb]=7643 [sb]=7644)
all() { echo ovn-ovsdb-$1-{0,1,2}.ovn-ovsdb-$1.openstack.svc.cluster.local | tr ' ' ,; }
mkdir -p /var/run/ovn /var/log/ovn
key=$1

if [ $key = northd ]; then
  ovn-northd --ovnnb-db="$(remotes "$(all nb)" ${client_port[nb]})" --ovnsb-db="$(remotes "$(all sb)" ${client_port[sb]})" &
  wait $!
  exit
fi

trap 'control $key exit; exit' TERM
rm -f /var/run/ovn/ovn${key}_db.pid
until leader=$(leader_among $key "$(all $key)" 2) && [[ -n $leader || $POD_NAME == *-0 ]]; do pause 1; done
options=(cluster-local-addr=$POD_NAME.ovn-ovsdb-$key.openstack.svc.cluster.local cluster-{local,remote}-port=${raft_port[$key]})
options+=(port=${client_port[$key]} create-insecure-remote=yes election-timer=5000 ${leader:+cluster-remote-addr=$leader})
declare -A directory=([nb]=/var/lib/ovn [sb]=/etc/ovn)
OVN_DBDIR=${directory[$key]} /usr/share/ovn/scripts/ovn-ctl run_${key}_ovsdb --no-monitor "${options[@]/#/--db-$key-}" \
  --ovn-$key-log="-vconsole:info -vfile:info" &
wait $!
