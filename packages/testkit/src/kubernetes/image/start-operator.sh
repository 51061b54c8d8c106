#!/bin/bash
# kubeovn-operator. After each change of a workload it applies its own manifests again, and takes back the fields that they name.
. /kube-ovn/common.sh
export HOME=/tmp
while :; do
  for kind in deployments daemonsets; do
    /lab/kubectl get $kind --namespace="$POD_NAMESPACE" --watch --no-headers --output=custom-columns=:metadata.name,:metadata.generation &
  done | {
    declare -A seen
    while read -r name generation; do
      [ "${seen[$name]:-}" != "$generation" ] && [ -e "/manifests/$name" ] || continue
      seen[$name]=$generation
      /lab/kubectl apply --server-side --force-conflicts --field-manager=kubeovn-operator --validate=false --filename="/manifests/$name"
    done
  } &
  wait $!
  pause 1
done
