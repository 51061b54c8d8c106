#!/bin/bash
# image.sh pause|kube-ovn|ovnha [NAME]: runs in the hub, and writes an image to /run/lab/images.
# An image is a tar file of layers, a configuration with their hashes, and a manifest.
set -euo pipefail
lab=/run/lab
work=$(mktemp -d -p $lab)
trap 'rm -r "$work"' EXIT
cd "$work"
mkdir -m 755 root
path='"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"'
layers='"base.tar",' hashes="\"sha256:$(<$lab/programs/base.sha256)\"," base=(-C $lab/programs base.tar)
more_tags=

case $1 in
pause)
  name=lab.invalid/pause:1 config='{"Entrypoint":["/busybox","sleep","2147483647"]}' layers= hashes= base=()
  cp $lab/programs/lib/busybox root/
  ;;
kube-ovn)
  name=lab.invalid/kubeovn/kube-ovn:v1.17.6 config="{\"Env\":[$path,\"OVN_DBDIR=/etc/ovn\"],\"WorkingDir\":\"/kube-ovn\"}"
  more_tags=',"lab.invalid/kubeovn/kube-ovn:v1.15.10"'
  install -D -m 755 -t root/kube-ovn $lab/image/* $lab/programs/lib/busybox
  ;;
ovnha)
  name=$2 config="{\"Env\":[$path,\"XDG_STATE_HOME=/var/lib/ovnha\",\"KUBECACHEDIR=/tmp/kube\"],\"User\":\"1000:1000\",\"Entrypoint\":[\"ovnha\"]}"
  install -D -m 755 -t root/usr/local/bin $lab/node $lab/programs/bin/kubectl
  install -D -m 644 $lab/image-program.mjs root/usr/local/lib/ovnha.mjs
  install -D -t root/usr/lib /usr/lib/*-linux-gnu/{libstdc++.so.6,libatomic.so.1}
  printf '#!/bin/sh\nexec node /usr/local/lib/ovnha.mjs "$@"\n' >root/usr/local/bin/ovnha
  # The real tini also collects the processes of ssh, which this image does not have.
  printf '#!/bin/sh\nshift\nexec "$@"\n' >root/usr/local/bin/tini
  chmod 755 root/usr/local/bin/{ovnha,tini}
  install -m 755 -t root/usr/local/lib $lab/refill-cni.sh
  install -d root/etc
  install -d -o 1000 -g 1000 root/var/lib/ovnha root/home/node
  printf '%s\n' root:x:0:0::/root:/bin/bash node:x:1000:1000::/home/node:/bin/bash >root/etc/passwd
  ;;
esac

tar -C root -cf layer.tar .
hashes+="\"sha256:$(sha256sum <layer.tar | cut -c1-64)\""
echo "{\"architecture\":\"$(dpkg --print-architecture)\",\"os\":\"linux\",\"config\":$config,\"rootfs\":{\"type\":\"layers\",\"diff_ids\":[$hashes]}}" >config.json
echo "[{\"Config\":\"config.json\",\"RepoTags\":[\"$name\"$more_tags],\"Layers\":[$layers\"layer.tar\"]}]" >manifest.json
tar -cf "$lab/images/$1.tar" manifest.json config.json layer.tar "${base[@]}"
