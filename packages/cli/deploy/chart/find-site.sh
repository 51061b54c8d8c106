# find-site.sh NAMESPACE FOLDER [addresses]: writes FOLDER/site.yaml from the workloads of Kube-OVN, $BACKUP_SETTINGS and /run/settings/keeper.
# With "addresses", a member's node may be unknown: backups must go on after the node of a dead member was deleted.
set -eu
cd "$2"
# This runs again after a reboot, which may be in an outage. The keeper must then not wait for a search that can fail.
[ ! -s site.yaml ] || exec echo "Reusing the site file that was generated when this pod first started."
# init lists what it could not find as comments that begin with "# - ".
if ! ovnha init --print --namespace "$1" >found.yaml || { grep -B 1 '^# - ' found.yaml && [ "${3-}" != addresses ]; }; then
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
