#!/bin/bash
# host.sh make|format|boot NAME [ADDRESS sshd|none]: runs in the hub. A host's files are in /run/lab/NAME, and outlast a reboot.
set -euo pipefail
verb=$1 name=$2
mkdir -p "/run/lab/$name"
cd "/run/lab/$name"

make() {
  ip netns add "$name"
  ip link add "$name" master switch up type veth peer name eth0 netns "$name"
  printf 'link set lo up\naddress add %s/24 dev eth0\nlink set eth0 up\n' "$1" | ip -n "$name" -batch -

  # ovnha refuses to install if its backups or its state would be in memory, so they are on ext4.
  truncate -s 8G system.img
  mkfs.ext4 -q -m 0 -N 32768 -O ^has_journal,^resize_inode system.img
  mount --mkdir -o loop,noinit_itable system.img system
  mkdir -p system/{{etc,var}.{upper,work},root,backups}
  for folder in root backups; do mount --mkdir --bind system/$folder $folder; done
  for folder in etc var; do
    mount --mkdir -t overlay -o "lowerdir=/$folder,upperdir=system/$folder.upper,workdir=system/$folder.work" overlay $folder
  done
  mkdir -p root/.ssh home/ops/.ssh run tmp log/{ovn,journal}
  # What the machine itself has in these places must not reach the host.
  rm -rf etc/{ovn,ovnha,ssh,systemd,sudoers.d,hosts,hostname,fstab,resolv.conf,machine-id} var/lib/{ovn,ovnha,systemd}
  mkdir -p etc/{ovn,ssh} var/{lib/ovn,backups}
  chmod 1777 tmp
  # The rest of /usr is shared, and read-only.
  cp -al ../usr/local/lib lib
  read -r id </proc/sys/kernel/random/uuid
  echo "${id//-/}" >etc/machine-id
  echo "127.0.0.1 localhost $name" >etc/hosts
  echo "$name" >etc/hostname
  : >etc/resolv.conf
  printf '%s\n' root:x:0:0::/root:/bin/bash sshd:x:101:65534::/run/sshd:/bin/false ops:x:1500:1500::/home/ops:/bin/bash \
    messagebus:x:102:102::/:/bin/false >etc/passwd
  printf '%s\n' 'root:*:19000::::::' 'ops:*:19000::::::' >etc/shadow
  printf '%s\n' root:x:0: adm:x:4: nogroup:x:65534: ops:x:1500: messagebus:x:102: >etc/group
  printf '%s\n' 'Defaults env_reset,secure_path="/usr/local/bin:/usr/sbin:/usr/bin"' 'root ALL=(ALL:ALL) ALL' \
    'ops ALL=(ALL:ALL) NOPASSWD: ALL' >etc/sudoers
  # The default key exchange costs ten times as much processor time.
  printf '%s\n' 'HostKey /etc/ssh/key' 'PasswordAuthentication no' 'UsePAM no' 'KexAlgorithms curve25519-sha256' >etc/ssh/sshd_config
  cp ../host-key etc/ssh/key
  cp ../user-key root/.ssh/id_ed25519
  echo "* $(<../host-key.pub)" >root/.ssh/known_hosts
  tee root/.ssh/authorized_keys <../user-key.pub >home/ops/.ssh/authorized_keys
  chown -R 1500:1500 home/ops
  chmod 700 root

  mkdir -p etc/systemd/system/{multi-user,sockets,sysinit}.target.wants
  enable() { ln -s "/lib/systemd/system/$1" "etc/systemd/system/$2"; }
  enable systemd-journald.service sysinit.target.wants/
  enable dbus.socket sockets.target.wants/
  if [ "$2" = sshd ]; then enable ssh.service multi-user.target.wants/; fi
  for key in nb sb; do enable "ovn-ovsdb-server-$key.service" "ovn-$key-ovsdb.service"; done
  echo 'SSHD_OPTS=-E /var/log/sshd.log' >etc/default/ssh
  : >etc/default/ovn-host
  printf '%s\n' '[Journal]' SystemMaxFileSize=1M SystemMaxUse=16M ReadKMsg=no >etc/systemd/journald.conf
}

format() {
  if [ -e disk.img ]; then umount --lazy var/lib/ovn && rm disk.img; fi
  truncate -s 32M disk.img
  mkfs.ext4 -q -m "${1:-0}" disk.img
  mount -o loop disk.img var/lib/ovn
}

boot() {
  read -r pid _ </proc/self/stat
  echo "$pid" >pid
  rm -rf run/*
  mkdir -p run/{ovn,openvswitch,systemd/journal} dev
  # With this file, the journal goes to /var/log, and outlasts a reboot.
  : >run/systemd/journal/flushed
  read -r id </proc/sys/kernel/random/uuid
  echo "$id" >run/boot_id
  mkdir "../groups/$name-$id"
  echo 0 >"../groups/$name-$id/cgroup.procs"
  mount -t tmpfs -o mode=755 tmpfs dev
  mkdir dev/{net,pts,shm}
  cp -a --parents /dev/{null,zero,full,random,urandom,tty,net/tun} .
  ln -s pts/ptmx dev/ptmx
  # Lines of a mount table are mounted by one process.
  for folder in etc var root home tmp; do echo "$PWD/$folder /$folder none rbind"; done >mounts
  printf '%s\n' "$PWD/log /var/log none bind" "$PWD/backups /var/backups none bind" "$PWD/dev /dev none bind" >>mounts
  echo "$PWD/lib /usr/local/lib none bind" >>mounts
  # A trial can give a host its own programs, and so take Node.js away.
  if [ -d root/bin ]; then printf '%s\n' "$PWD/root/bin /usr/local/bin none bind" >>mounts; fi
  if [ -d root/bin ] && [ -e /usr/bin/node ]; then echo "/dev/null /usr/bin/node none bind" >>mounts; fi
  umount --lazy /sys /dev
  mount --all --fstab mounts
  # The programs of another release name their libraries by absolute paths.
  if [ -e ../release-path ]; then mount --mkdir --bind ../release "$(<../release-path)"; fi
  # This also hides the files of the other hosts.
  mount --bind run /run
  cd /
  mount -t proc proc /proc
  # systemd must change nothing of the machine: the kernel's settings are read-only, and it sees only the host's control group.
  mount --bind -o ro /proc/sys /proc/sys
  mount -t sysfs -o ro sysfs /sys
  mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
  echo "$pid"
  local without=-sys_time,-sys_module,-sys_rawio,-syslog,-audit_control,-audit_read,-wake_alarm
  exec unshare --cgroup sh -c 'mount -t cgroup2 cgroup2 /sys/fs/cgroup && mount --make-rshared / && exec "$@"' sh \
    env -i container=lab /usr/bin/setpriv --bounding-set "$without" /lib/systemd/systemd --unit=multi-user.target
}

"$verb" "${@:3}"
