#!/bin/bash
# kube-ovn-monitor. Where the real one starts a restore of its own, this one leaves a line for the oracle.
. /kube-ovn/common.sh
declare -A bad=([nb]=0 [sb]=0)
while pause 30; do
  for key in nb sb; do
    status=$(control $key ovsdb-server/get-db-storage-status "${schema[$key]}") || continue
    [[ $status == *"status: ok"* ]] || ((++bad[$key] % 6)) || echo "$key: $status" >>/var/log/kube-ovn/restores
  done
done
