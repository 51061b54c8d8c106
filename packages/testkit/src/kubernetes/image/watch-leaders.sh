#!/bin/bash
# Keeps the header files, and the pod's labels that say which servers lead. It goes on when a server ends,
# but it ends the container if its server leads and another one does too.
. /kube-ovn/common.sh

label_pod() { api PATCH "pods/$POD_NAME" "{\"metadata\":{\"labels\":{$1}}}" | grep -q '^HTTP/1.. 200'; }

keep_header() {
  local file=/etc/ovn/ovn$1_db.hdr header
  [[ $2 =~ Cluster\ ID:\ ....\ \(([^\)]+)\).Server\ ID:\ ....\ \(([^\)]+)\).Address:\ ([^[:space:]]+) ]] || return
  printf -v header '{\n  "cluster_id": "%s",\n  "local_address": "%s",\n  "name": "%s",\n  "server_id": "%s"\n}' \
    "${BASH_REMATCH[1]}" "${BASH_REMATCH[3]}" "${schema[$1]}" "${BASH_REMATCH[2]}"
  [ -e "$file" ] && [ "$(<"$file")" = "$header" ] || (umask 077 && printf %s "$header" >"$file")
}

is() { if [[ $1 == *"$2"* ]]; then echo true; else echo false; fi; }

leads() { [[ $(control "$1" cluster/status "${schema[$1]}") == *"Role: leader"* ]]; }

# Kube-OVN checks ovn-northd by connecting to port 6643 of its pod, which is the Northbound Raft port.
# The mock always connects to the first member, so it does not need to look up the Service.
dial_northd() { timeout 3 bash -c ": </dev/tcp/${NODE_IPS%%,*}/${raft_port[nb]}" 2>/dev/null; }

# Kube-OVN steals the lock for 1 s if the ovn-northd Service has no endpoint, that is, if no ready pod has an active instance.
steal_lock_if_unused() {
  local pods ready='"type":"Ready",[^}]*"status":"True"'
  pods=$(api GET 'pods?labelSelector=ovn-northd-leader%3Dtrue')
  [[ $pods == HTTP/1.?\ 200* && ! $pods =~ $ready ]] || return
  { ovsdb-client --timeout=1 "${keys[@]}" steal "$(remotes "$POD_IP" "${client_port[sb]}")" ovn_northd; } >>/var/log/ovn/checker-thefts 2>&1
}

# delete_if_undersized KEY STATUS: the behaviour of v1.15.10. A trial can suspend it while it prepares a state.
delete_if_undersized() {
  local expected=(${NODE_IPS//,/ })
  [[ ${LAB_DELETES_FILES:-} == true && ! -e /var/log/ovn/checker-suspended && $2 == *"Role: leader"* ]] || return
  (($(grep -c ' at ' <<<"$2") < ${#expected[@]})) || return
  rm --verbose "/etc/ovn/ovn$1_db.db" >>/var/log/ovn/checker-deletions
  exit 1
}

others=,$NODE_IPS,
others=${others/,$POD_IP,/,}
written=
while :; do
  if nb=$(raft_status nb) && sb=$(raft_status sb) &&
    northd=$(ovn-appctl --timeout=10 --target=ovn-northd status); then
    keep_header nb "$nb"
    keep_header sb "$sb"
    labels="\"ovn-nb-leader\":\"$(is "$nb" "Role: leader")\",\"ovn-sb-leader\":\"$(is "$sb" "Role: leader")\",\"ovn-northd-leader\":\"$(is "$northd" active)\""
    [ "$labels" = "$written" ] || { label_pod "$labels" && written=$labels; }
    if [[ $sb == *"Role: leader"* ]]; then
      dial_northd
      steal_lock_if_unused
    fi
    for key in nb sb; do
      if [[ ${!key} == *"Role: leader"* && -n $(leader_among $key "$others" 1 2>/dev/null) ]] && leads $key; then
        echo "$key has a second leader"
        exit 1
      fi
      delete_if_undersized $key "${!key}"
    done
  fi
  pause "$OVN_LEADER_PROBE_INTERVAL"
done
