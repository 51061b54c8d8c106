#!/bin/bash
# chassis.sh switch|guest|ping|write ARGUMENT...: runs on a hypervisor. Its switch forwards packets in userspace, so it needs no kernel module.
set -euo pipefail

# without_ipv6 LINK...: a link's IPv6 address becomes valid a second or two after the link comes up. The switch then reloads
# its routes, and can drop a packet of a tunnel meanwhile.
without_ipv6() {
  for link in "$@"; do
    ip link set "$link" addrgenmode none
    ip -6 address flush dev "$link"
  done
}

# switch NAME SOUTHBOUND ADDRESS: starts Open vSwitch and ovn-controller. The tunnels have the address, and use the cable at eth1.
switch() {
  cd /run/openvswitch
  local daemon=(--pidfile --detach -vconsole:off -vsyslog:off)
  ovsdb-tool create conf.db /usr/share/openvswitch/vswitch.ovsschema
  ovsdb-server "$PWD/conf.db" --remote="punix:$PWD/db.sock" "${daemon[@]}"
  ovs-vsctl --no-wait init -- set open . "external_ids:system-id=$1" "external_ids:ovn-remote=\"$2\"" \
    external_ids:ovn-encap-type=geneve "external_ids:ovn-encap-ip=$3" external_ids:ovn-bridge-datapath-type=netdev \
    other_config:n-handler-threads=1 other_config:n-revalidator-threads=1 \
    -- add-br br-int -- set bridge br-int datapath_type=netdev fail-mode=secure \
    -- add-br br-phy -- set bridge br-phy datapath_type=netdev "other_config:hwaddr=02:00:00:ff:00:0${3##*.}" -- add-port br-phy eth1
  ovs-vswitchd --disable-system --unixctl="$PWD/vswitchd.ctl" "${daemon[@]}" --log-file=/var/log/ovs-vswitchd.log
  # The switch drops a packet whenever it has forgotten the other end of a tunnel, by default after 15 minutes.
  ovs-appctl -t "$PWD/vswitchd.ctl" tnl/neigh/aging 3600
  without_ipv6 eth0 eth1 br-phy
  # The kernel sees the packets of eth1 too, and must not answer them.
  printf '%s\n' 'link set eth1 arp off up' "address add $3/24 dev br-phy" 'link set br-phy up' | ip -batch -
  systemctl start ovn-controller
}

# guest PORT MAC ADDRESS GATEWAY [NEIGHBOUR=MAC...]: plugs in a guest. It needs no ARP, so it keeps its pace while a path is dead.
guest() {
  ip netns add "$1"
  ip link add "$1" up type veth peer name eth0 address "$2" netns "$1"
  without_ipv6 "$1"
  {
    printf '%s\n' 'link set eth0 addrgenmode none' 'link set eth0 up' "address add $3/24 dev eth0" "route add default via $4"
    for neighbour in "${@:5}"; do echo "neighbour add ${neighbour%=*} lladdr ${neighbour#*=} dev eth0"; done
  } | nsenter --net="/run/netns/$1" ip -batch -
  ovs-vsctl --no-wait add-port br-int "$1" -- set interface "$1" "external_ids:iface-id=$1"
}

# ping PORT ADDRESS PATH: the guest sends ten packets a second. It ends after 108 minutes, before their numbers would repeat.
ping() {
  setsid --fork nsenter --net="/run/netns/$1" ping -nO -i 0.1 -c 65000 "$2" </dev/null >"/var/log/ping-$3" 2>&1
}

write() {
  setsid --fork node /usr/local/lib/lab/writer.mjs </dev/null >>/var/log/writes 2>/var/log/writer.log
}

"$@"
