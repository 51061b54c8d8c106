#!/bin/sh
# ovn-central.sh FOLDER NODE: what a database pod of Kube-OVN does when it starts, with OVN's own ovn-ctl; see kube-ovn.ts.
set -u
all=$(cat "$1"/master?/address)
own=$(cat "$1/$2/address")
first=$(cat "$1/master1/address")
leader() {
  for address in $all; do
    ovsdb-client --timeout=5 dump "tcp:$address:$1" _Server Database leader model 2>/dev/null |
      grep -q 'true *clustered' && echo "$address" && return
  done
}
remotes() { for address in $all; do echo "tcp:$address:$1"; done | paste -sd,; }

# Only the northbound database decides whether there is a cluster.
north=$(leader 6641)
start() {
  file=$OVN_DBDIR/ovn$1_db.db header=$OVN_DBDIR/ovn$1_db.hdr
  through=$(leader "$2")
  remote="--db-$1-cluster-remote-addr=[${through:-$first}]"
  [ -z "$north" ] && [ "$own" = "$first" ] && remote=
  # With a header and no file, the server joins again under its old ids.
  [ -e "$file" ] || [ ! -e "$header" ] ||
    { echo "OVSDB CLUSTER $(wc -c <"$header") $(sha1sum <"$header" | cut -c-40)" && cat "$header"; } >"$file"
  /usr/share/ovn/scripts/ovn-ctl --no-monitor "--db-$1-cluster-local-addr=[$own]" $remote "--db-$1-addr=$own" \
    "--db-$1-create-insecure-remote=yes" "--db-$1-use-remote-in-db=no" "start_$1_ovsdb"
  cid=$(ovsdb-tool db-cid "$file") || return
  printf '{"name":"%s","cluster_id":"%s","server_id":"%s","local_address":"%s","remote_addresses":["%s"]}\n' \
    "$(ovsdb-tool db-name "$file")" "$cid" "$(ovsdb-tool db-sid "$file")" "$(ovsdb-tool db-local-address "$file")" \
    "$(remotes "$3" | sed 's/,/","/g')" >"$header.new" && mv "$header.new" "$header"
}
start nb 6641 6643 &
start sb 6642 6644 &
wait
exec ovn-northd --pidfile "--ovnnb-db=$(remotes 6641)" "--ovnsb-db=$(remotes 6642)"
