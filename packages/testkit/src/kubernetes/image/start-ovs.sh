#!/bin/bash
# ovs-ovn: a real ovn-controller with the node's port. The switch has no datapath in the kernel.
set -euo pipefail
. /kube-ovn/common.sh
cd /var/run/openvswitch
rm -f ./*.pid conf.db /var/run/ovn/ovn-controller.pid
daemon=(--pidfile --detach -vconsole:off -vsyslog:off)
ovsdb-tool create conf.db /usr/share/openvswitch/vswitch.ovsschema
ovsdb-server "$PWD/conf.db" --remote="punix:$PWD/db.sock" "${daemon[@]}"
ovs-vsctl --no-wait init -- set open . other_config:n-{handler,revalidator}-threads=1 \
  external_ids:{"system-id=$KUBE_NODE_NAME","hostname=$KUBE_NODE_NAME",ovn-encap-type=geneve,"ovn-encap-ip=$POD_IP"} \
  "external_ids:ovn-remote=\"$(remotes "$OVN_DB_IPS" 6642)\"" -- add-br br-int -- set bridge br-int fail-mode=secure \
  -- add-port br-int ovn0 -- set interface ovn0 "external_ids:iface-id=node-$KUBE_NODE_NAME"
ovs-vswitchd --enable-dummy=override --disable-system "${daemon[@]}"
# Kube-OVN uses ovn-ctl, which adds the monitor. Version 25.03 sometimes crashes when it starts with a new Southbound.
ovn-controller "${keys[@]}" "${daemon[@]}" --monitor --log-file=/var/log/ovn/ovn-controller.log
# The pod has the node's processes, so they would outlive its first one.
trap 'kill $(cat ./*.pid /var/run/ovn/ovn-controller.pid)' EXIT
pause infinity
