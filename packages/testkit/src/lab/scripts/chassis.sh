#!/bin/bash
# chassis.sh SOUTHBOUND ADDRESS PORT: starts a hypervisor with one bound port, and the writer. The switch has no datapath in the kernel.
set -euo pipefail
cd /run/openvswitch
daemon=(--pidfile --detach -vconsole:off -vsyslog:off)
ovsdb-tool create conf.db /usr/share/openvswitch/vswitch.ovsschema
ovsdb-server "$PWD/conf.db" --remote="punix:$PWD/db.sock" "${daemon[@]}"
ovs-vsctl --no-wait init -- set open . external_ids:system-id=hv1 "external_ids:ovn-remote=\"$1\"" \
  external_ids:ovn-encap-type=geneve "external_ids:ovn-encap-ip=$2" other_config:n-handler-threads=1 other_config:n-revalidator-threads=1 \
  -- add-br br-int -- set bridge br-int fail-mode=secure -- add-port br-int vm -- set interface vm "external_ids:iface-id=$3"
ovs-vswitchd --enable-dummy=override --disable-system --unixctl="$PWD/vswitchd.ctl" "${daemon[@]}"
ovn-controller "${daemon[@]}" --log-file=/var/log/ovn/ovn-controller.log
setsid --fork node /usr/local/lib/lab/writer.mjs </dev/null >>/var/log/writes 2>/var/log/writer.log
