#!/bin/bash
# The container ovn-central. KUBERNETES.md lists the behaviours of Kube-OVN that it imitates, the harmful ones too.
set -euo pipefail
. /kube-ovn/common.sh
. /kube-ovn/prepare-db.sh
ctl=/usr/share/ovn/scripts/ovn-ctl
# DNS has the name of a StatefulSet's pod only while that pod has an address.
for name in ${NODE_IPS//,/ }; do
  [[ $name != *.svc || $(api GET "pods/${name%%.*}") == *'"podIP"'* ]] || { echo "$name cannot be resolved"; exit 1; }
done
export NODE_IPS=${NODE_IPS//.svc/.svc.cluster.local} POD_IP=${POD_IP/%.svc/.svc.cluster.local}
first=${NODE_IPS%%,*} listen=::
[ "$ENABLE_BIND_LOCAL_IP" = false ] || listen=$POD_IP
# Every failure from here on has exit code 0, so the container shows as Completed.
trap '$ctl stop_northd; exit 0' EXIT
[[ ,$NODE_IPS, == *,$POD_IP,* ]] || { echo "host ip $POD_IP not in env NODE_IPS $NODE_IPS"; exit; }

$ctl stop_northd
# A single master has standalone databases, unless it has Raft files already.
models=$(storage_models)
if [[ $NODE_IPS != *,* && $models == *standalone* && $models == *clustered* ]]; then
  echo "one database is clustered, and the other is standalone" && exit
fi
is_alone=false
[[ $NODE_IPS == *,* || $models == *clustered* ]] || is_alone=true
prepare nb "$listen"
prepare sb "$listen"

declare -A leader=([nb]=$(leader_among nb "$NODE_IPS") [sb]=)
[ -z "${leader[nb]}" ] || leader[sb]=$(leader_among sb "$NODE_IPS")
options=(--ovn-manage-ovsdb=no)
for key in nb sb; do
  options+=("--db-$key-"{"addr=[$listen]",use-remote-in-db=no})
  $is_alone || options+=("--db-$key-"{"cluster-local-addr=$(host "$POD_IP")",cluster-{local,remote}-proto=$scheme,election-timer=5000})
  options+=("--ovn-northd-$key-db=$(remotes "$NODE_IPS" "${client_port[$key]}")")
  # Without this option, ovn-ctl creates a cluster if it finds no file or a standalone one.
  if [ -n "${leader[nb]}" ] || [ "$POD_IP" != "$first" ]; then
    options+=("--db-$key-cluster-remote-addr=$(host "${leader[$key]:-$first}")")
  elif [ ! -e "/etc/ovn/ovn${key}_db.db" ]; then
    # The oracle reads this file.
    echo "$key at $(date --utc +%T)" >>/var/log/ovn/bootstraps
  fi
  [ $scheme = ssl ] || options+=("--db-$key-create-insecure-remote=yes")
done
if [ $scheme = ssl ]; then
  for part in nb-db sb-db northd; do options+=("--ovn-$part-ssl-"{key=/var/run/tls/key,cert=/var/run/tls/cert,ca-cert=/var/run/tls/cacert}); done
fi
# Without a quorum, each of these waits 30 s.
for key in nb sb; do
  $ctl "${options[@]}" "start_${key}_ovsdb" -- --remote=db:Local_Config,Config,connections "/etc/ovn/ovn${key}_local_config.db"
done
$ctl "${options[@]}" start_northd
for key in nb sb; do control $key ovsdb-server/memory-trim-on-compaction on; done

chmod 600 /etc/ovn/*
/kube-ovn/watch-leaders.sh &
wait $!
