# find-site.sh NAMESPACE FOLDER: writes FOLDER/site.yaml from the workloads of Kube-OVN, $BACKUP_SETTINGS and /run/settings/keeper.
# A member whose Node was deleted is named by its address. The keeper and the gate keep the members up to date afterwards.
set -eu
cd "$2"
# This runs again after a reboot, which may be in an outage. The keeper must then not wait for a search that can fail.
[ ! -s site.yaml ] || exec echo "Reusing the site file that was generated when this pod first started."
if ! ovnha init --print --namespace "$1" >found.yaml; then
  echo "Kube-OVN discovery failed in the namespace $1. Fix the problem above, or provide your own site file with the chart value siteConfigMap." >&2
  exit 1
fi
# The backups cannot enter the pods, so they need the keys.
keys='ca: /var/run/tls/cacert, certificate: /var/run/tls/cert, key: /var/run/tls/key, verifyHost: false'
sed "s|^tls: {}|tls: { $keys }|" found.yaml >next.yaml
echo 'backups: /var/backups/ovn' >>next.yaml
[ -z "${BACKUP_SETTINGS-}" ] || printf '%s\n' "$BACKUP_SETTINGS" >>next.yaml
cat next.yaml
[ ! -e /run/settings/keeper ] || cat /run/settings/keeper >>next.yaml
sync next.yaml
mv next.yaml site.yaml
