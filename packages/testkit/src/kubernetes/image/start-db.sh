#!/bin/bash
# The container ovn-central. KUBERNETES.md lists the behaviours of Kube-OVN that it imitates, the harmful ones too.
set -euo pipefail
. /kube-ovn/common.sh
. /kube-ovn/prepare-db.sh
# DNS has the name of a StatefulSet's pod only while that pod has an address.
for name in ${NODE_IPS//,/ }; do
  [[ $name != *.svc || $(api GET "pods/${name%%.*}") == *'"podIP"'* ]] || { echo "$name cannot be resolved"; exit 1; }
done
export NODE_IPS=${NODE_IPS//.svc/.svc.cluster.local} POD_IP=${POD_IP/%.svc/.svc.cluster.local}
first=${NODE_IPS%%,*} listen=::
[ "$ENABLE_BIND_LOCAL_IP" = false ] || listen=$POD_IP
trap '$ctl stop_northd' EXIT
[[ ,$NODE_IPS, == *,$POD_IP,* ]] || { echo "host ip $POD_IP not in env NODE_IPS $NODE_IPS"; exit 1; }

$ctl stop_northd
choose_model
prepare nb "$listen"
prepare sb "$listen"

declare -A leader=([nb]=$(leader_among nb "$NODE_IPS") [sb]=)
[ -z "${leader[nb]}" ] || leader[sb]=$(leader_among sb "$NODE_IPS")
for key in nb sb; do
  remote=
  if [ -n "${leader[nb]}" ] || [ "$POD_IP" != "$first" ]; then remote=${leader[$key]:-$first}; fi
  add_options $key "$listen" "$remote"
done
for key in nb sb; do start_server $key; done
$ctl "${options[@]}" start_northd
for key in nb sb; do control $key ovsdb-server/memory-trim-on-compaction on; done

chmod 600 /etc/ovn/*
/kube-ovn/watch-leaders.sh &
wait $!
