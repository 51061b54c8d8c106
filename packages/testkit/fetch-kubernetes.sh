#!/bin/bash
# fetch-kubernetes.sh [--where]: gets the programs of the Kubernetes lab and the base of its image, once. It installs nothing.
# It prints the folder that has them. With --where it does nothing else.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
# The number changes with the content, so that an older folder is never taken for complete.
folder=${XDG_CACHE_HOME:-$HOME/.cache}/ovnha-ci/kubernetes-3
echo "$folder"
[ "${1:-}" != --where ] || exit 0
mkdir -p "$folder"
cd "$folder"
exec 9>lock
flock 9
[ ! -e complete ] || exit 0
command -v micromamba >/dev/null || { echo "micromamba is not on PATH; it gets Kubernetes and Helm from conda-forge" >&2; exit 1; }
rm -rf conda debian trixie bin lib

# The kubelets of later releases refuse version 1 of cgroups.
micromamba create --yes --quiet --prefix "$PWD/conda" --override-channels --channel conda-forge \
  kubernetes-server=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 >&2
mkdir debian bin lib
(cd debian && apt-get -qq -o APT::Sandbox::User=root download containerd crun libyajl2 etcd-server busybox-static)
for package in debian/*.deb; do dpkg-deb --extract "$package" debian; done
mv conda/bin/{kube-apiserver,kube-controller-manager,kube-scheduler,kubelet,kubectl,helm} bin/
mv debian/usr/bin/{containerd,containerd-shim-runc-v2,ctr,etcd} bin/
mv debian/usr/bin/crun debian/bin/busybox debian/usr/lib/*-linux-gnu/libyajl* lib/

"$here/unpack-debian.sh" trixie "$PWD/trixie" base-files bash dash coreutils diffutils findutils grep sed mawk gzip tar procps \
  util-linux hostname iproute2 iputils-ping perl-base >&2
(
  cd trixie/packages
  # Each node unpacks the image at each start of a lab, so it is kept small. Like any image from Debian or Ubuntu, it has Perl.
  rm -rf usr/share/{doc,man,info,locale,zoneinfo,python*,bash-completion} usr/lib/{python*,systemd,udev} usr/bin/{python*,systemd*} \
    usr/lib/*-linux-gnu/{gconv,systemd}
  # No install script has run.
  printf '%s\n' root:x:0:0::/root:/bin/bash nobody:x:65534:65534::/nonexistent:/usr/sbin/nologin >etc/passwd
  printf '%s\n' root:x:0: nogroup:x:65534: >etc/group
  ln -s mawk usr/bin/awk
  ln -s ../lib/openvswitch-switch/ovs-vswitchd usr/sbin/
  rm -rf var/run
  ln -s /run var/run
  mkdir -p etc/ovn var/log/ovn run/{ovn,openvswitch}
  tar --numeric-owner --create --file ../../base.tar .
)
sha256sum <base.tar | cut -c1-64 >base.sha256
rm -rf conda debian trixie
touch complete
