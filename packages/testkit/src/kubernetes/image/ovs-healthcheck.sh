#!/bin/bash
# The probe of ovs-ovn. Like Kube-OVN's, it makes an ovn-controller that has just refused a cluster as stale accept that cluster.
last=$(tail -n 6 /var/log/ovn/ovn-controller.log) || exit
[[ $last != *'server has stale data'* ]] || ovn-appctl -t ovn-controller sb-cluster-state-reset
