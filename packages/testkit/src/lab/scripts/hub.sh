#!/bin/bash
# hub.sh SCRIPTS NODE OVNHA [RELEASE [NEWER]]: the first process of a lab, in namespaces of its own. It has the bridge and all files.
# It ends when its input is closed. The kernel then ends every host, and frees every mount and link.
set -euo pipefail
scripts=$1 node=$2 ovnha=$3 release=${4:-} shown=${4:-${5:-}}

mount -t tmpfs -o mode=755 tmpfs /run
mkdir -p /run/lab/{usr/local/{bin,lib/lab},units,generators,groups}
cd /run/lab
cp "$scripts"/* usr/local/lib/lab/
install -m 644 "$ovnha" usr/local/lib/lab/ovnha.mjs
printf '#!/bin/sh\nexec node /usr/local/lib/lab/ovnha.mjs "$@"\n' >usr/local/bin/ovnha
chmod 755 usr/local/bin/ovnha
touch node usr/local/bin/node
mount --bind "$node" node
if [ -n "$shown" ]; then
  mkdir release
  mount --bind "$shown" release
  echo "$shown" >release-path
fi
mount -t overlay -o "lowerdir=/run/lab/usr${release:+:/run/lab/release/usr}:/usr" overlay /usr
mount --bind node /usr/local/bin/node
# The hosts have only these units. No other service, timer or mount of the machine can start on them.
cp -P /usr/lib/systemd/system/{*.target,ovn-*.service,ssh.service,{dbus,systemd-journald}.{service,socket}} units/
mount --bind units /usr/lib/systemd/system
mount --bind generators /usr/lib/systemd/system-generators
# The top of this mount is the lab's own control group.
mount -t cgroup2 cgroup2 groups
mount -o remount,bind,ro /

ssh-keygen -q -t ed25519 -N '' -f user-key
ssh-keygen -q -t ed25519 -N '' -f host-key
ip link add switch type bridge
ip link set switch up

# /proc is still the machine's, so this is the id that the test's process sees.
read -r pid _ </proc/self/stat
echo "$pid"
while read -r _; do :; done
