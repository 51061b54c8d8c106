#!/bin/bash
# machine.sh plug|unplug|node|operator NAME [NUMBER]: runs in the hub. A machine's files are in /run/lab/NAME, and outlast a reboot.
set -euo pipefail
verb=$1 name=$2 number=${3:-}
mkdir -p "/run/lab/$name"
cd "/run/lab/$name"

# make_disk NAME SIZE FOLDER...
make_disk() {
  truncate -s "$2" "$1.img"
  mkfs.ext4 -q -m 0 -N 32768 -J size=4 "$1.img"
  mount --mkdir -o loop "$1.img" "$1"
  for folder in "${@:3}"; do
    mkdir -p "$1/$folder"
    mount --mkdir --bind "$1/$folder" "$folder"
  done
}

# ovnha refuses databases, backups and saved state that are in memory, so their usual places are on ext4.
make_disks() {
  mount --mkdir -t tmpfs -o mode=755 tmpfs var
  make_disk disk 512M etc/origin var/lib/ovn
  make_disk backup-disk 8G var/backups var/lib/ovnha{,-state} var/lib/kubelet/pods
}

# Nodes have the numbers 0 to 9, and operators those from 100.
plug() {
  local bridge=switch address=10.77.0.1$number
  [ "$number" -lt 100 ] || bridge=office address=10.78.0.$number
  ip netns add "$name"
  ip link add "$name" master $bridge up type veth peer name eth0 address "$(printf 02:00:00:00:01:%02x "$number")" netns "$name"
  printf 'link set lo up\naddress add %s/24 dev eth0\nlink set eth0 up\n' "$address" | ip -n "$name" -batch -
  if [ "$number" -ge 100 ]; then
    # The hub has this address in a lab with an S3 server.
    ip -n "$name" route add 10.77.0.250/32 via 10.78.0.1
    return
  fi
  [ -d var ] || make_disks
  # The hub has the address of the service "kubernetes", so no proxy is needed.
  {
    echo "route add 10.96.0.1/32 via 10.77.0.1"
    for other in {0..9}; do [ $other = "$number" ] || echo "route add 10.16.$other.0/24 via 10.77.0.1$other"; done
  } | ip -n "$name" -batch -
  ip route replace "10.16.$number.0/24" via "$address"
}

# The cable goes first: a machine without power closes no connection.
unplug() {
  ip link delete "$name"
  ip netns delete "$name"
}

identify() {
  read -r pid _ </proc/self/stat
  echo "$pid" >pid
  mount -t proc proc /proc
  echo "$name" >/proc/sys/kernel/hostname
  [ -e machine-id ] || tr -d - </proc/sys/kernel/random/uuid >machine-id
  cat /proc/sys/kernel/random/uuid >boot_id
}

stay() {
  echo "$pid"
  # As the first process, bash collects the processes that have lost their parent.
  while :; do sleep infinity & wait || :; done
}

operator() {
  identify
  mount --bind boot_id /proc/sys/kernel/random/boot_id
  if [ -e /etc/machine-id ]; then mount --bind machine-id /etc/machine-id; fi
  stay
}

install_node() {
  mkdir -p etc/{cni/net.d,kubernetes} var/{log,lib} opt/cni/bin sysctl
  ln -s /run var/run
  cp machine-id etc/
  cp -a /etc/alternatives etc/
  printf '%s\n' root:x:0:0::/root:/bin/bash nobody:x:65534:65534::/:/bin/false >etc/passwd
  printf '%s\n' root:x:0: nogroup:x:65534: >etc/group
  printf '127.0.0.1 localhost\n10.77.0.1%s %s\n' "$number" "$name" >etc/hosts
  touch etc/{resolv.conf,localtime}
  echo 'PRETTY_NAME="Lab"' >etc/os-release
  echo "$number" >etc/node-number
  for plugin in loopback kube-ovn; do install -m 755 ../scripts/cni-plugin.sh opt/cni/bin/$plugin; done
  cat >etc/kubernetes/containerd.toml <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "lab.invalid/pause:1"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
stats_collect_period = 3600
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = { BinaryName = "/usr/local/bin/crun" }
END
  cat >etc/kubernetes/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: { x509: { clientCAFile: /run/lab/pki/ca.crt }, webhook: { enabled: false }, anonymous: { enabled: false } }
authorization: { mode: AlwaysAllow }
tlsCertFile: /run/lab/pki/api.crt
tlsPrivateKeyFile: /run/lab/pki/api.key
clusterDomain: cluster.local
clusterDNS: [10.96.0.10]
cgroupsPerQOS: false
enforceNodeAllocatable: []
oomScoreAdj: 0
failSwapOn: false
makeIPTablesUtilChains: false
imageGCHighThresholdPercent: 100
evictionHard: { memory.available: 1Mi }
END
}

node() {
  identify
  [ -e etc/kubernetes/kubelet.yaml ] || install_node
  echo 1 >/proc/sys/net/ipv4/ip_forward
  # Nothing in a node may change the machine: its root, its kernel's settings and its cgroups are read-only.
  mount --bind /proc/sys /proc/sys
  mount -o remount,bind,ro /proc/sys
  mount --bind boot_id /proc/sys/kernel/random/boot_id
  # The kubelet ends unless these settings have its values. It gets plain files, and the kernel keeps its own values.
  for setting in kernel/panic=10 kernel/panic_on_oops=1 vm/overcommit_memory=1 vm/panic_on_oom=0 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    path=${setting%=*}
    echo "${setting#*=}" >"sysctl/${path##*/}"
    mount --bind "sysctl/${path##*/}" "/proc/sys/$path"
  done
  # crun supports either version of cgroups, but not both at once.
  if mountpoint -q /sys/fs/cgroup/unified; then umount /sys/fs/cgroup/unified; fi
  for place in $(findmnt -rn -t cgroup,cgroup2 -o TARGET) /; do mount -o remount,bind,ro "$place"; done
  for folder in etc opt; do mount --rbind $folder /$folder; done
  # The kubelet measures its disk at any of the places where that is mounted, so there must be only one.
  mount --no-mtab --move var /var
  mount -t tmpfs tmpfs /tmp
  mkdir -p run
  mount -t tmpfs -o mode=755 tmpfs run
  for folder in programs pki images; do mount --mkdir --rbind ../$folder run/lab/$folder; done
  mount --rbind run /run
  cd /
  mount --make-rshared /

  export GOGC=400
  containerd --config /etc/kubernetes/containerd.toml >>/var/log/containerd.log 2>&1 &
  until [ -S /run/containerd/containerd.sock ]; do kill -0 $! && sleep 0.1; done
  if [ ! -e /var/lib/imported ]; then
    for image in /run/lab/images/*.tar; do ctr --namespace k8s.io images import "$image" >>/var/log/containerd.log; done
    touch /var/lib/imported
  fi
  # As systemd would, the loop starts a kubelet that has ended.
  while :; do
    kubelet --config /etc/kubernetes/kubelet.yaml --kubeconfig /run/lab/pki/inside.conf --node-ip "10.77.0.1$number" \
      --housekeeping-interval 50s || sleep 5
  done >>/var/log/kubelet.log 2>&1 &
  stay
}

"$verb"
