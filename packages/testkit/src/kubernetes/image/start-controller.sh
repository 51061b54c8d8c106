#!/bin/bash
# kube-ovn-controller. In any cluster that has a leader, it creates its router, its switches, and a port for every node and pod.
# The pods are the keys of a ConfigMap; see pods.ts.
. /kube-ovn/common.sh
router=$(flag cluster-router "$@") switch=$(flag default-ls "$@") join=$(flag node-switch "$@")
# Kube-OVN's defaults. Its controller exits after 11 failed checks of the connection, which are 15 s apart.
inspect_seconds=20 collect_seconds=360 exit_seconds=165
ports_per_second=20

nbctl() { ovn-nbctl --timeout=5 "${keys[@]}" --db="$(remotes "$OVN_DB_IPS" 6641)" "$@"; }
owned_ports() { nbctl --bare --columns=name find Logical_Switch_Port external_ids:vendor=kube-ovn; }
# without LIST OTHER: the lines of LIST that OTHER lacks.
without() { grep -vxF -e '' -e "$2" <<<"$1"; }

own=(-- --may-exist lr-add "$router" -- --may-exist ls-add "$switch" -- --may-exist ls-add "$join")
# It does not watch the nodes, so it also makes ports for those that a trial may add.
for number in {0..9}; do own+=(-- --may-exist lsp-add "$join" "node-master$number"); done

# Like an informer's cache, the list stays as it is while the API server is unreachable.
read_pods() {
  local reply
  reply=$(api GET configmaps/lab-pods)
  [[ $reply == HTTP/1.?\ 200* ]] || return
  pods=$(grep -oP '"\K[\w.-]+(?=":"pod")' <<<"$reply")
  if [[ $reply == *'"refill":"held"'* ]]; then is_held=true; else is_held=false; fi
}

create_missing_ports() {
  local ports missing port commands start
  ports=$(owned_ports) || return
  mapfile -t missing < <(without "$pods" "$ports")
  for ((start = 0; start < ${#missing[@]}; start += ports_per_second)); do
    commands=()
    for port in "${missing[@]:start:ports_per_second}"; do
      commands+=(-- --may-exist lsp-add "$switch" "$port" -- set Logical_Switch_Port "$port" external_ids:vendor=kube-ovn)
    done
    nbctl "${commands[@]}" || return
    pause 1
  done
  ((${#missing[@]} == 0)) || echo "created ${#missing[@]} ports"
}

# Reads the pods after the ports, so that it never deletes the port that the other replica has just created for a new pod.
collect_garbage() {
  local ports port commands=()
  ports=$(owned_ports) && read_pods || return
  for port in $(without "$ports" "$pods"); do commands+=(-- --if-exists lsp-del "$port"); done
  ((${#commands[@]} == 0)) || nbctl "${commands[@]}"
}

reconcile() {
  read_pods
  [ "$is_held" = false ] || return
  [ "$pods" = "$known_pods" ] || inspect_at=0 collect_at=0
  known_pods=$pods
  if ((SECONDS >= inspect_at)) && create_missing_ports; then inspect_at=$((SECONDS + inspect_seconds)); fi
  if ((SECONDS >= collect_at)) && collect_garbage; then collect_at=$((SECONDS + collect_seconds)); fi
}

# Adds a port that belongs to no pod. The controller never recreates it, so a refill cannot hide its loss from the oracle.
write_once() {
  local found port=pod-$KUBE_NODE_NAME-${EPOCHREALTIME/./}.default
  # The same transaction looks for a switch that only the lab makes. The oracle so knows which cluster has acknowledged the port.
  found=$(nbctl "${own[@]}" -- lsp-add "$switch" "$port" -- --columns=name find Logical_Switch name=home-switch1) || return
  echo "$port $([ -n "$found" ] && echo site || echo other)" >>/var/log/kube-ovn/writes
}

pods='' known_pods='' is_held=true inspect_at=0 collect_at=0 answered_at=0
serve_probes 10660
while ((SECONDS - answered_at < exit_seconds)); do
  if write_once; then
    answered_at=$SECONDS
    touch /tmp/probes/readyz
    reconcile
    pause 4
  else
    rm -f /tmp/probes/readyz
    pause 1
  fi
done
echo "Northbound has not answered for $exit_seconds s"
exit 1
