#!/bin/bash
# hub.sh SOURCES PROGRAMS NODE OVNHA: the first process of a lab, in namespaces of its own. It has the bridge, the control plane and all files.
# It ends when its input is closed. The kernel then ends every node, and frees every mount and link.
set -euo pipefail
sources=$1 programs=$2 node=$3 ovnha=$4
# /proc is still the machine's, so this is the id that the test's process sees.
read -r pid _ </proc/self/stat

mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lab/{usr.upper,usr.work,programs,log,pki,images}
cd /run/lab
mount --bind "$programs" programs
touch node
mount --bind "$node" node
cp -r "$sources"/{scripts,image} .
cp "$ovnha" ovnha.mjs
mount -t overlay -o lowerdir=/usr,upperdir=usr.upper,workdir=usr.work overlay /usr
# A real node has Open vSwitch only in its pods, and the operator has nothing but kubectl.
rm -f /usr/{bin,sbin,local/bin}/{ovs,ovn,ssh,kube}* /usr/local/bin/{node,crun}
mkdir -p /usr/local/{bin,lib/lab}
ln -sf /run/lab/node /run/lab/programs/bin/* /usr/local/bin/
script() { printf '#!/bin/sh\n%s\n' "$2" >"$1" && chmod 755 "$1"; }
# A container has a /proc of its own, so it needs a further mount to see its node's boot ID instead of the real machine's.
cat >/usr/local/bin/crun <<'END'
#!/bin/sh
id=/proc/sys/kernel/random/boot_id
mount='{"destination":"'$id'","type":"bind","source":"'$id'","options":["bind","ro"]}'
for word; do
  [ "$previous" != --bundle ] || sed -i 's|{"destination":"/dev",|'"$mount"',&|' "$word/config.json"
  previous=$word
done
LD_LIBRARY_PATH=/run/lab/programs/lib exec /run/lab/programs/lib/crun --cgroup-manager=disabled "$@"
END
chmod 755 /usr/local/bin/crun
script /usr/local/bin/ovnha 'exec node /run/lab/ovnha.mjs "$@"'
# The operators' PATH begins with this folder. Each kubectl leaves one line.
script /usr/local/lib/lab/kubectl 'printf "%.200s\n" "$(printf %s "$*" | tr "\n" " ")" >>/run/lab/log/kubectl-calls; exec /usr/local/bin/kubectl "$@"'

ip -batch - <<END
link set lo up
link add switch address 02:00:00:00:00:01 up type bridge
address add 10.77.0.1/24 dev switch
address add 10.96.0.1/32 dev switch
link add office up type bridge
address add 10.78.0.1/24 dev office
END
# The operators reach the API server, and no node.
echo 0 >/proc/sys/net/ipv4/ip_forward

cd pki
key() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -keyout "$1.key" -out "$1.crt" "${@:2}" 2>/dev/null; }
signed() { key "$2" -CA "$1.crt" -CAkey "$1.key" -addext basicConstraints=CA:FALSE "${@:3}"; }
key ca -subj /CN=lab
signed ca api -subj /CN=api -addext subjectAltName=IP:10.77.0.1,IP:10.78.0.1,IP:10.96.0.1
signed ca admin -subj /O=system:masters/CN=admin
key ovn-ca -subj /CN=ovn-ca
signed ovn-ca ovn -subj /CN=ovn
openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
kubeconfig() {
  cat <<END
{ "apiVersion": "v1", "kind": "Config", "current-context": "lab",
  "clusters": [{ "name": "lab", "cluster": { "server": "https://$1:443", "certificate-authority-data": "$(base64 -w0 ca.crt)" } }],
  "users": [{ "name": "admin", "user": { "client-certificate-data": "$(base64 -w0 admin.crt)", "client-key-data": "$(base64 -w0 admin.key)" } }],
  "contexts": [{ "name": "lab", "context": { "cluster": "lab", "user": "admin" } }] }
END
}
kubeconfig 10.77.0.1 >inside.conf
kubeconfig 10.78.0.1 >outside.conf

# The requests of ovnha's pods show which of their rights they use.
echo '{ "apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
  "rules": [{ "level": "Metadata", "users": ["system:serviceaccount:kube-system:ovnha"] }] }' >audit.json

# Memory is cheaper here than the time to collect it.
daemon() { GOGC=400 "$@" >"../log/$1.log" 2>&1 </dev/null & }
daemon etcd --data-dir ../etcd --unsafe-no-fsync --heartbeat-interval 500 --election-timeout 2500
daemon kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.77.0.1 --secure-port 443 \
  --tls-cert-file api.crt --tls-private-key-file api.key --client-ca-file ca.crt --authorization-mode RBAC \
  --kubelet-client-certificate admin.crt --kubelet-client-key admin.key --kubelet-preferred-address-types InternalIP \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key --service-account-issuer https://lab.invalid \
  --audit-policy-file audit.json --audit-log-path ../log/audit.log \
  --service-cluster-ip-range 10.96.0.0/24 --allow-privileged --enable-priority-and-fairness=false --profiling=false
daemon kubectl --kubeconfig inside.conf proxy --unix-socket /run/lab/api.sock
(
  until grep -qs 'Serving securely' ../log/kube-apiserver.log; do sleep 0.3; done
  until kubectl --kubeconfig inside.conf --cache-dir ../cache get --raw /readyz; do sleep 0.5; done
  daemon kube-controller-manager --kubeconfig inside.conf --leader-elect=false --secure-port 0 \
    --service-account-private-key-file accounts.key --root-ca-file ca.crt
  daemon kube-scheduler --kubeconfig inside.conf --leader-elect=false --secure-port 0
) >/dev/null 2>&1 </dev/null &

for name in pause kube-ovn; do bash ../scripts/image.sh $name; done

echo "$pid"
while read -r _; do :; done
