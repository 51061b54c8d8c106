# find-site.sh NAMESPACE FOLDER: writes FOLDER/site.yaml from the workloads of Kube-OVN and from /run/settings/keeper.
# It runs again after a reboot, which may be in an outage. If it then finds less than the whole site, the earlier file stays.
set -eu
cd "$2"
if ! ovnha init --print --namespace "$1" >found.yaml || grep -A 9 '^# To be completed' found.yaml; then
  [ -s site.yaml ] || { echo "Kube-OVN was not found completely in the namespace $1, for the reason above." >&2; exit 1; }
  echo "The site file of the last start stays."
  exit
fi
# The backups cannot enter the pods, so they need the keys.
keys='ca: /var/run/tls/cacert, certificate: /var/run/tls/cert, key: /var/run/tls/key, verifyHost: false'
sed "s|^tls: {}|tls: { $keys }|" found.yaml >next.yaml
echo 'backups: /var/backups/ovn' >>next.yaml
cat next.yaml
[ ! -e /run/settings/keeper ] || cat /run/settings/keeper >>next.yaml
sync next.yaml
mv next.yaml site.yaml
