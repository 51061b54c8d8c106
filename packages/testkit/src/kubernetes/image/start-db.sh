#!/bin/bash
# The container ovn-central. KUBERNETES.md lists the behaviours of Kube-OVN that it imitates, the harmful ones too.
set -euo pipefail
. /kube-ovn/common.sh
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

# join KEY HEADER: writes a file that joins with given ids, which ovsdb-tool of Debian cannot do.
join() {
  local file=/etc/ovn/ovn$1_db.db peers=() address record
  for address in ${NODE_IPS//,/ }; do [ "$address" = "$POD_IP" ] || peers+=("\"$(remotes "$address" "${raft_port[$1]}")\""); done
  record="${2%\}},\"remote_addresses\":[$(IFS=, && echo "${peers[*]}")]}"
  echo "$file becomes a join file"
  rm -f "$file"
  printf 'OVSDB CLUSTER %d %.40s\n%s\n' $((${#record} + 1)) "$(sha1sum <<<"$record")" "$record" >"$file"
}

rejoin() { [ -e "/etc/ovn/ovn$1_db.hdr" ] && join "$1" "$(tr -d ' \n' <"/etc/ovn/ovn$1_db.hdr")"; }

# Keeps the most records that check-cluster accepts. It accepts no file that has only its first record.
cut_damage() {
  local lines
  for ((lines = $(wc -l <"$1") / 2 * 2; lines > 2; lines -= 2)); do
    sed -i "$((lines + 1)),\$d" "$1"
    if ovsdb-tool check-cluster "$1" 2>/dev/null; then return; fi
  done
  return 1
}

# The database with the listener is not made where this function finds a join file, or makes one from a header file.
prepare() {
  local key=$1 file=/etc/ovn/ovn$1_db.db config=/etc/ovn/ovn$1_local_config.db complaint
  if [ ! -e "$file" ]; then
    if rejoin "$key"; then return; fi
  elif [ "$(ovsdb-tool db-name "$file")" != "${schema[$key]}" ]; then
    mv "$file" "$file.backup-$EPOCHSECONDS-$RANDOM"
    rejoin "$key" || true
    return
  elif ovsdb-tool db-is-clustered "$file"; then
    if complaint=$(ovsdb-tool check-cluster "$file" 2>&1); then sound=yes; else sound=no; fi
    if [[ $complaint == *"not joined"* ]]; then
      if ((EPOCHSECONDS - $(stat --format=%W "$file") >= 120)); then rm --verbose "$file"; fi
      return
    elif [ $sound = no ]; then
      echo "$file fails the check: $complaint"
      cp "$file" "$file.backup-$EPOCHSECONDS-$RANDOM"
      if ! cut_damage "$file"; then
        if rejoin "$key"; then return; fi
        join "$key" "{\"server_id\":\"$(ovsdb-tool db-sid "$file")\",\"name\":\"${schema[$key]}\",\"local_address\":\"$(remotes "$POD_IP" "${raft_port[$key]}")\"}"
      fi
    fi
  fi
  rm -f "$config"
  ovsdb-tool create "$config" /usr/share/openvswitch/local-config.ovsschema
  ovsdb-tool transact "$config" "[\"Local_Config\",
    {\"op\":\"insert\",\"table\":\"Connection\",\"uuid-name\":\"own\",\"row\":{\"target\":\"p$scheme:${client_port[$key]}:[$listen]\"}},
    {\"op\":\"insert\",\"table\":\"Config\",\"row\":{\"connections\":[\"named-uuid\",\"own\"]}}]"
}

$ctl stop_northd
prepare nb
prepare sb

declare -A leader=([nb]=$(leader_among nb "$NODE_IPS") [sb]=)
[ -z "${leader[nb]}" ] || leader[sb]=$(leader_among sb "$NODE_IPS")
options=(--ovn-manage-ovsdb=no)
for key in nb sb; do
  options+=("--db-$key-"{"cluster-local-addr=$(host "$POD_IP")","addr=[$listen]",cluster-{local,remote}-proto=$scheme,use-remote-in-db=no,election-timer=5000})
  options+=("--ovn-northd-$key-db=$(remotes "$NODE_IPS" "${client_port[$key]}")")
  # Without this option, ovn-ctl creates a cluster if it finds no file or a standalone one.
  if [ -n "${leader[nb]}" ] || [ "$POD_IP" != "$first" ]; then options+=("--db-$key-cluster-remote-addr=$(host "${leader[$key]:-$first}")"); fi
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
