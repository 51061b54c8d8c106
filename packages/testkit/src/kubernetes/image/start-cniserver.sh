#!/bin/bash
# kube-ovn-cni. The gateway of the nodes' switch answers once ovn-controller has bound this node's port.
. /kube-ovn/common.sh
serve_probes 10665
until ovs-vsctl --timeout=2 wait-until interface ovn0 external_ids:ovn-installed=true 2>/dev/null; do pause 1; done
ip address replace "$LAB_GATEWAY/32" dev lo
touch /tmp/probes/readyz
pause infinity
