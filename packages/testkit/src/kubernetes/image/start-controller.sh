#!/bin/bash
# kube-ovn-controller. In any cluster that has a leader, it makes its router, its switches and the nodes' ports, and then ports for new pods.
. /kube-ovn/common.sh
router=$(flag cluster-router "$@") pods=$(flag default-ls "$@") join=$(flag node-switch "$@")
nbctl() { ovn-nbctl --timeout=5 "${keys[@]}" --db="$(remotes "$OVN_DB_IPS" 6641)" "$@"; }
own=(-- --may-exist lr-add "$router" -- --may-exist ls-add "$pods" -- --may-exist ls-add "$join")
# It does not watch the nodes, so it also makes ports for those that a trial may add.
for number in {0..9}; do own+=(-- --may-exist lsp-add "$join" "node-master$number"); done

serve_probes 10660
while :; do
  port=pod-$KUBE_NODE_NAME-${EPOCHREALTIME/./}.default
  # The same transaction looks for a switch that only the lab makes. The oracle so knows which cluster has acknowledged the port.
  if found=$(nbctl "${own[@]}" -- lsp-add "$pods" "$port" -- --columns=name find Logical_Switch name=home-switch1); then
    echo "$port $([ -n "$found" ] && echo site || echo other)" >>/var/log/kube-ovn/writes
    touch /tmp/probes/readyz
    pause 4
  else
    rm -f /tmp/probes/readyz
    pause 1
  fi
done
