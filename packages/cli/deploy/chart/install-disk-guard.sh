# shellcheck shell=sh
# install-disk-guard.sh NAMESPACE RECORD PATCH SPLIT_PATCH: records that Kube-OVN has databases, and where their backups are. Then it
# patches ovn-central to run the disk guard, and restarts its pods unless they prove that the guard has run in them.
set -eu
namespace=$1 record=$2 patch=$3 split_patch=$4
guard=/opt/ovnha-disk-guard/disk-guard.sh
kube() { kubectl --namespace "$namespace" "$@"; }
central() { kube get deployment ovn-central --output "jsonpath={$1}"; }
# variable NAME [CONTAINER]
variable() { central ".spec.template.spec.containers[?(@.name=='${2:-ovn-central}')].env[?(@.name=='$1')].value"; }
# Helm and GitOps tools keep the fields of another manager. Flux removes those of the manager kubectl.
apply() { kube apply --server-side --field-manager ovnha --filename -; }
refuse() {
  printf '%s\n' "The disk guard was not installed." "$@" "Then repeat the command as helm upgrade, or set diskGuard.enabled to false." >&2
  exit 1
}

# Kubernetes deletes the record together with its owner, so a reinstalled Kube-OVN starts as a new one.
write_record() {
  apply <<RECORD
apiVersion: v1
kind: ConfigMap
metadata:
  name: ovnha-disk-guard-record
  ownerReferences: [{ apiVersion: apps/v1, kind: Deployment, name: ovn-central, uid: "$uid" }]
data: $record
RECORD
}

is_patched() {
  for container in $containers; do [ "$(variable BASH_ENV "$container")" = "$guard" ] || return 1; done
}

# Prints "proven", "unproven" or "silent" for each pod that is meant to run.
proofs() {
  template='{{range .items}}{{if not .metadata.deletionTimestamp}}{{println .metadata.name}}{{end}}{{end}}'
  pods=$(kube get pods --selector app=ovn-central --field-selector status.phase=Running --output "go-template=$template") || pods=
  [ -n "$pods" ] || echo silent
  for pod in $pods; do
    # shellcheck disable=SC2016 # The pod's shell expands it.
    found=$(timeout 20 kubectl --namespace "$namespace" exec "$pod" --container ovn-central -- \
      sh -c 'echo $(cat /var/run/ovn/.ovnha-guarded-nb /var/run/ovn/.ovnha-guarded-sb)' 2>/dev/null) || found=silent
    case $found in "$pod $pod") echo proven ;; silent) echo silent ;; *) echo unproven ;; esac
  done
}

has_master_node() {
  # shellcheck disable=SC2016 # These are variables of the template.
  selector=$(kube get deployment ovn-central --output 'go-template={{range $k, $v := .spec.template.spec.nodeSelector}},{{$k}}={{$v}}{{end}}')
  labels=$(central '.spec.template.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution..key')
  for label in ${labels:-kubernetes.io/hostname}; do
    [ -z "$(kube get nodes --selector "$label$selector" --output name)" ] || return 0
  done
  return 1
}

require_safe_restart() {
  [ "$(central .spec.strategy.rollingUpdate.maxUnavailable)" = 1 ] ||
    refuse "A rollout must restart one member at a time. Set the maxUnavailable of ovn-central to 1."
  if "$is_alone"; then
    has_master_node || refuse "No node has the master label, so ovn-central would not start again. Label its node."
    kube rollout status deployment ovn-central --timeout 2m || refuse "ovn-central is not ready. Run ovnha doctor."
    echo "There is one master, so its databases are down while its pod restarts."
  else
    ovnha gate --namespace "$namespace" --no-reboot --wait --limit 2m ||
      refuse "The databases cannot tolerate a restart now. Fix the problem above."
    ovnha restart --namespace "$namespace" --dry-run || refuse "The members cannot be restarted safely. Fix the problem above."
  fi
}

members=$(variable NODE_IPS)
if [ -z "$members" ] || [ "$(variable DYNAMIC_PEERS)" = true ]; then
  refuse "It supports only an ovn-central whose members are listed in NODE_IPS."
fi
case $members in *,*) is_alone=false ;; *) is_alone=true ;; esac

uid=$(central .metadata.uid)
recorded=$(kube get configmap ovnha-disk-guard-record --ignore-not-found --output 'jsonpath={.metadata.ownerReferences[0].uid}')
[ "$recorded" != "$uid" ] || write_record

containers=ovn-central patch_name=disk-guard.patch.yaml
case $(central ".spec.template.spec.containers[*]['command','args']") in
*/start-ovn-component.sh*) containers="ovn-central ovn-nb ovn-sb" patch_name=disk-guard-split.patch.yaml patch=$split_patch ;;
*/start-db.sh*) ;;
*) refuse "ovn-central runs neither start-db.sh nor start-ovn-component.sh. Upgrade ovnha." ;;
esac

# An upgrade must not depend on the health of the databases, because it may be meant to allow their repair.
if [ "$recorded" = "$uid" ] && is_patched && ! proofs | grep -q unproven; then exec echo "The disk guard is already installed."; fi

for container in $containers; do
  hook=$(variable BASH_ENV "$container")
  [ -z "$hook" ] || [ "$hook" = "$guard" ] || refuse "$container already has another BASH_ENV. Remove that variable."
done
require_safe_restart

[ "$recorded" = "$uid" ] || kube delete configmap ovnha-disk-guard-record --ignore-not-found
write_record
if is_patched; then
  kube rollout restart deployment ovn-central --field-manager ovnha
else
  printf %s "$patch" | apply
fi
kube rollout status deployment ovn-central --timeout 15m
is_patched || refuse "An operator has reverted the change to ovn-central. Add $patch_name to its configuration."
! proofs | grep -qvx proven || refuse "Not every ovn-central pod proves that the guard has run in it. Read their logs."
echo "The disk guard is installed."
# A pod is ready before its servers have caught up, and a check that follows Helm should find them settled.
"$is_alone" || ovnha gate --namespace "$namespace" --no-reboot --wait --limit 1m || true
