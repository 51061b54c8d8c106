#!/bin/sh
# kubectl.sh FOLDER ARGUMENTS: stands in for kubectl and the Deployment ovn-central of Kube-OVN; see kube-ovn.ts.
# FOLDER/NODE has the files `address`, `label` (the node may run the pod), `pod` (its name) and `running` (its container runs).
# A test may put the lists `workloads.json`, `masters.json` (the labelled nodes) and `nodes.json` into FOLDER.
set -u
root=$1
shift
nodes=$(cd "$root" && echo master?)
words= selector= only= output= replicas=
while [ $# -gt 0 ] && [ "$1" != -- ]; do
  case $1 in
  --selector=*) selector=${1#*=} ;;
  --field-selector=spec.nodeName=*) only=${1##*=} ;;
  --output=*) output=${1#*=} ;;
  --sort-by=*) only_names=yes ;;
  --replicas=*) replicas=${1#*=} ;;
  -*) ;;
  *) words="$words${words:+ }$1" ;;
  esac
  shift
done
fail() { echo "$1" >&2; exit 1; }
enter() { export OVN_RUNDIR="$root/$1/run" OVS_RUNDIR="$root/$1/run" OVN_DBDIR="$root/$1/ovn" OVN_LOGDIR="$root/$1/log"; }

# Ends all processes of a container. They are known by their environment.
crash() {
  rm -f "$root/$1/running"
  while pids=$(grep -lszxF "OVN_RUNDIR=$root/$1/run" /proc/[0-9]*/environ | cut -d/ -f3) && [ -n "$pids" ]; do
    # A process can exit after it was listed. The next search shows whether any is left.
    kill -KILL $pids 2>/dev/null || :
  done
}
delete() {
  # The pod of a node that does not answer is Terminating for ever.
  [ ! -e "$root/$1/lost" ] || return 1
  for key in nb sb; do ovs-appctl --timeout=5 -t "$root/$1/run/ovn${key}_db.ctl" exit >/dev/null 2>&1; done
  crash "$1"
  rm -f "$root/$1/pod" "$root/$1/run/"*
}
# A container that has crashed stays down, as it does for minutes in CrashLoopBackOff.
schedule() {
  for node in $nodes; do
    [ "$(cat "$root/ovn-central")" -gt 0 ] && [ -e "$root/$node/label" ] && [ ! -e "$root/$node/pod" ] || continue
    echo "ovn-central-$$-$node" >"$root/$node/pod"
    touch "$root/$node/running"
    (enter "$node" && setsid sh "${0%/*}/ovn-central.sh" "$root" "$node" </dev/null >>"$root/$node/log/pod.log" 2>&1 9>&- &)
  done
}
pod_json() {
  printf '%s{"metadata":{"name":"%s"},"spec":{"nodeName":"%s"},' "$comma" "$1" "$2"
  printf '"status":{"phase":"Running","containerStatuses":[{"name":"ovn-central","state":{"%s":{}}}],"conditions":[{"type":"Ready","status":"%s"}]}}' "$([ -e "$root/$2/running" ] && echo running || echo waiting)" "$3"
  comma=,
}
is_ready() {
  [ -z "${only_names:-}" ] || { echo Unknown; return; }
  for key in nb sb; do
    ovsdb-client --timeout=5 dump "unix:$root/$1/run/ovn${key}_db.sock" _Server Database connected model 2>/dev/null |
      grep -q 'true *clustered' || { echo False; return; }
  done
  echo True
}

case $words in get* | exec* | create) ;; *) exec 9>>"$root/changes" && flock 9 && echo "$words $only$replicas" >&9 ;; esac
case $words in
"get pods")
  comma=
  [ "$output" = name ] || printf '{"items":['
  for node in ${only:-$nodes}; do
    pod=$(cat "$root/$node/pod" 2>/dev/null) || continue
    if [ "$output" = name ]; then echo "pod/$pod"
    elif [ "$selector" != app=kube-ovn-controller ]; then pod_json "$pod" "$node" "$(is_ready "$node")"
    elif [ "$(cat "$root/kube-ovn-controller")" -gt 0 ]; then pod_json "kube-ovn-controller-$node" "$node" "$(is_ready "$node")"
    fi
  done
  [ "$output" = name ] || echo ']}'
  ;;
"get deployment/ovn-central "*) cat "$root/workloads.json" ;;
"get nodes") if [ -n "$selector" ]; then cat "$root/masters.json"; else cat "$root/nodes.json"; fi ;;
"exec daemonset/kube-ovn-pinger") [ -n "$(ls "$root/net.d")" ] || fail 'error: Internal error occurred: unable to upgrade connection: container not found ("pinger")' ;;
exec*)
  node=${words##*-}
  [ "exec $(cat "$root/$node/pod" 2>/dev/null)" = "$words" ] || fail "Error from server (NotFound): pods \"${words#* }\" not found"
  [ ! -e "$root/$node/lost" ] || {
    kubelet=$(cat "$root/$node/address"):10250
    fail "error: Internal error occurred: error sending request: Post \"https://$kubelet/exec\": dial tcp $kubelet: i/o timeout"
  }
  [ -e "$root/$node/running" ] || fail 'error: Internal error occurred: unable to upgrade connection: container not found ("ovn-central")'
  shift
  # The command ends with the container.
  (enter "$node" && exec "$@") || { code=$? && echo "command terminated with exit code $code" >&2 && exit $code; }
  ;;
"scale deployment "*)
  echo "$replicas" >"$root/${words##* }"
  [ "$(cat "$root/ovn-central")" -gt 0 ] || for node in $nodes; do delete "$node"; done
  schedule
  ;;
"label node "*-) set -- $words && rm -f "$root/$3/label" ;;
"label node "*) set -- $words && touch "$root/$3/label" && schedule ;;
"delete pod") delete "$only" && schedule ;;
"wait pod") for node in ${only:-$nodes}; do [ ! -e "$root/$node/pod" ] || fail "error: timed out waiting for the condition on pods/$(cat "$root/$node/pod")"; done ;;
"rollout restart daemonset ovs-ovn") ;;
crash*) for node in ${words#crash}; do crash "$node"; done ;;
*) fail "error: unknown command \"$words\"" ;;
esac
