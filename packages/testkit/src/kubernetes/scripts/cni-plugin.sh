#!/bin/bash
# The CNI plugins "loopback" and "kube-ovn" of a node. A pod gets a routed link to its node; its packets do not pass through OVN.
set -euo pipefail
PATH=/usr/sbin:/usr/bin
cat >/dev/null
in_pod() { nsenter "--net=$CNI_NETNS" ip -batch -; }
case $CNI_COMMAND:${0##*/} in
VERSION:*) echo '{"cniVersion":"0.3.1","supportedVersions":["0.3.1"]}' ;;
ADD:loopback)
  echo "link set lo up" | in_pod
  echo '{"cniVersion":"0.3.1"}'
  ;;
ADD:*)
  exec 9>>/run/pod-addresses
  flock 9
  echo >&9
  address=10.16.$(</etc/node-number).$(($(wc -l </run/pod-addresses) % 250 + 2))
  node=10.77.0.1$(</etc/node-number)
  link=pod${CNI_CONTAINERID:0:10}
  ip link add "$link" up type veth peer name "$CNI_IFNAME" netns "${CNI_NETNS##*/}"
  ip route replace "$address" dev "$link"
  printf '%s\n' "address add $address/32 dev $CNI_IFNAME" "link set $CNI_IFNAME up" "route add default via $node dev $CNI_IFNAME onlink" | in_pod
  echo "{\"cniVersion\":\"0.3.1\",\"interfaces\":[{\"name\":\"$CNI_IFNAME\",\"sandbox\":\"$CNI_NETNS\"}],\"ips\":[{\"version\":\"4\",\"address\":\"$address/32\",\"interface\":0}]}"
  ;;
esac
