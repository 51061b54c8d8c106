# shellcheck shell=sh
# install-disk-guard.sh NAMESPACE PATCH: records that Kube-OVN has databases, and patches ovn-central to run the disk guard.
set -eu
namespace=$1 patch=$2
guard=/opt/ovnha-disk-guard/disk-guard.sh
kube() { kubectl --namespace "$namespace" "$@"; }
central() { kube get deployment ovn-central --output "jsonpath={$1}"; }
variable() { central ".spec.template.spec.containers[?(@.name=='ovn-central')].env[?(@.name=='$1')].value"; }
refuse() {
  printf '%s\n' "The disk guard was not installed." "$@" "Then repeat the command as helm upgrade, or set diskGuard.enabled to false." >&2
  exit 1
}

uid=$(central .metadata.uid)
recorded=$(kube get configmap ovnha-disk-guard-record --ignore-not-found --output 'jsonpath={.metadata.ownerReferences[0].uid}')
hook=$(variable BASH_ENV)
# An upgrade must not depend on the health of the databases, because it may be meant to allow their repair.
[ "$recorded" != "$uid" ] || [ "$hook" != "$guard" ] || exec echo "The disk guard is already installed."

[ -n "$(variable NODE_IPS)" ] && [ "$(variable DYNAMIC_PEERS)" != true ] ||
  refuse "It supports only an ovn-central whose members are listed in NODE_IPS."
[ -z "$hook" ] || [ "$hook" = "$guard" ] || refuse "ovn-central already has another BASH_ENV. Remove that variable."
[ "$(central .spec.strategy.rollingUpdate.maxUnavailable)" = 1 ] ||
  refuse "A rollout must restart one member at a time. Set the maxUnavailable of ovn-central to 1."
ovnha gate --namespace "$namespace" --no-reboot --wait --limit 2m ||
  refuse "The databases cannot tolerate a restart now. Fix the problem above."
ovnha restart --namespace "$namespace" --dry-run || refuse "The members cannot be restarted safely. Fix the problem above."

# Kubernetes deletes the record together with its owner, so a reinstalled Kube-OVN starts as a new one.
kube delete configmap ovnha-disk-guard-record --ignore-not-found
kube create --filename - <<RECORD
apiVersion: v1
kind: ConfigMap
metadata:
  name: ovnha-disk-guard-record
  ownerReferences: [{ apiVersion: apps/v1, kind: Deployment, name: ovn-central, uid: "$uid" }]
data:
  initialized: This Kube-OVN has had databases, so ovnha's disk guard lets no master create empty ones.
RECORD
# Helm and GitOps tools keep the fields of another manager. Flux removes those of the manager kubectl.
printf %s "$patch" | kube apply --server-side --field-manager ovnha --filename -
kube rollout status deployment ovn-central --timeout 15m
[ "$(variable BASH_ENV)" = "$guard" ] ||
  refuse "An operator has reverted the change to ovn-central. Add disk-guard.patch.yaml to its configuration."
echo "The disk guard is installed."
# A pod is ready before its servers have caught up, and a check that follows Helm should find them settled.
ovnha gate --namespace "$namespace" --no-reboot --wait --limit 1m || true
