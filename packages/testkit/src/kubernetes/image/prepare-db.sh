# What the start scripts do with the files in /etc/ovn before they start the servers. KEY is nb or sb.
# shellcheck shell=bash disable=SC2154 # common.sh and the pod set the variables.

# set_aside FILE REASON: renames the file if it exists.
set_aside() { [ ! -e "$1" ] || mv --verbose "$1" "$1.$2-$EPOCHSECONDS-$RANDOM"; }

is_id() { [[ $1 =~ ^[0-9a-f-]{36}$ && $1 == *[1-9a-f]* ]]; }

peers() { tr , '\n' <<<"$NODE_IPS" | grep -vxF "$POD_IP" || true; }

# header_id KEY cluster|server
header_id() { grep -soP "\"$2_id\": *\"\\K[^\"]+" "/etc/ovn/ovn$1_db.hdr" || true; }

# answered_cluster_ids KEY: the cluster ID of each other member's server that reports one.
answered_cluster_ids() {
  local address
  for address in $(peers); do server_column "$1" "$address" cid 2>/dev/null || true; done |
    { grep -oE '[0-9a-f]{8}-[0-9a-f-]{27}' || true; }
}

# write_join_file KEY CLUSTER_ID SERVER_ID: Debian's ovsdb-tool cannot join with a given server ID.
write_join_file() {
  local file=/etc/ovn/ovn$1_db.db others record
  others=$(remotes "$(peers | paste -sd,)" "${raft_port[$1]}")
  printf -v record '{"name":"%s","cluster_id":"%s","server_id":"%s","local_address":"%s","remote_addresses":["%s"]}' \
    "${schema[$1]}" "$2" "$3" "$(remotes "$POD_IP" "${raft_port[$1]}")" "${others//,/\",\"}"
  echo "$file becomes a join file"
  rm -f "$file"
  printf 'OVSDB CLUSTER %d %.40s\n%s\n' $((${#record} + 1)) "$(sha1sum <<<"$record")" "$record" >"$file"
}

# Writes a join file with the server ID in the header file. A live cluster takes precedence over the header's cluster.
rejoin() {
  local header=/etc/ovn/ovn$1_db.hdr cluster server live attempt
  cluster=$(header_id "$1" cluster) server=$(header_id "$1" server)
  if ! is_id "$server" || [ -z "$(peers)" ]; then
    set_aside "$header" invalid
    return
  fi
  for attempt in {1..7}; do
    live=$(answered_cluster_ids "$1" | sort -u)
    [[ -z $live && $attempt != 7 ]] || break
    echo "no other $1 server answers (attempt $attempt of 7)"
    pause 10
  done
  [[ $live != *$'\n'* ]] || { echo "the other $1 servers are in different clusters" && exit 1; }
  if is_id "${live:-$cluster}"; then write_join_file "$1" "${live:-$cluster}" "$server"; fi
  is_id "$cluster" && [ "${live:-$cluster}" = "$cluster" ] || set_aside "$header" invalid
}

# A file that fails the check becomes a join file, but only if a majority of the members answers for the header file's cluster.
check_clustered_file() {
  local file=/etc/ovn/ovn$1_db.db header=/etc/ovn/ovn$1_db.hdr complaint cluster server answers members
  if complaint=$(ovsdb-tool check-cluster "$file" 2>&1) && [[ $complaint != *"not joined"* ]]; then return; fi
  if [[ $complaint == *"not joined"* ]]; then
    ((EPOCHSECONDS - $(stat --format=%W "$file") >= 120)) || return 0
    set_aside "$file" failed-join
    set_aside "$header" invalid
    return
  fi
  echo "$file fails the check: $complaint"
  cluster=$(header_id "$1" cluster) server=$(header_id "$1" server) answers=$(answered_cluster_ids "$1")
  members=$(tr , '\n' <<<"$NODE_IPS" | wc -l)
  if ! is_id "$cluster" || ! is_id "$server" || [ "$(sort -u <<<"$answers")" != "$cluster" ] ||
    (($(wc -l <<<"$answers") <= members / 2)); then
    echo "too few $1 servers of this member's cluster answer" && exit 1
  fi
  set_aside "$file" backup
  write_join_file "$1" "$cluster" "$server"
}

# Prints the storage model of each database file. A header file counts as a clustered one.
storage_models() {
  local file
  for file in /etc/ovn/ovn?b_db.{db,hdr}; do
    [ -e "$file" ] || continue
    if [[ $file == *.db ]] && ovsdb-tool db-is-standalone "$file"; then echo standalone; else echo clustered; fi
  done
}

# create_listener KEY ADDRESS
create_listener() {
  local config=/etc/ovn/ovn$1_local_config.db
  rm -f "$config"
  ovsdb-tool create "$config" /usr/share/openvswitch/local-config.ovsschema
  ovsdb-tool transact "$config" "[\"Local_Config\",
    {\"op\":\"insert\",\"table\":\"Connection\",\"uuid-name\":\"own\",\"row\":{\"target\":\"p$scheme:${client_port[$1]}:[$2]\"}},
    {\"op\":\"insert\",\"table\":\"Config\",\"row\":{\"connections\":[\"named-uuid\",\"own\"]}}]"
}

# prepare KEY ADDRESS: the database with the listener is not created after a rejoin from a header file.
prepare() {
  local file=/etc/ovn/ovn$1_db.db
  if [ -e "$file" ] && [ "$(ovsdb-tool db-name "$file")" != "${schema[$1]}" ]; then echo "cannot read $file" && exit 1; fi
  if [[ ! -e $file && -e /etc/ovn/ovn$1_db.hdr ]]; then
    rejoin "$1"
    [ ! -e "$file" ] || return 0
  fi
  if [ -e "$file" ] && ovsdb-tool db-is-clustered "$file"; then check_clustered_file "$1"; fi
  create_listener "$1" "$2"
}

# Sets is_alone: a single master has standalone databases, unless it has Raft files already.
choose_model() {
  local models
  models=$(storage_models)
  if [[ $NODE_IPS != *,* && $models == *standalone* && $models == *clustered* ]]; then
    echo "one database is clustered, and the other is standalone" && exit 1
  fi
  is_alone=false
  [[ $NODE_IPS == *,* || $models == *clustered* ]] || is_alone=true
}

# add_options KEY LISTEN [REMOTE]: adds one database's options for ovn-ctl. Without REMOTE, ovn-ctl creates a cluster if it finds no
# file or a standalone one.
add_options() {
  options+=("--db-$1-"{"addr=[$2]",use-remote-in-db=no} "--ovn-northd-$1-db=$(remotes "$NODE_IPS" "${client_port[$1]}")")
  $is_alone || options+=("--db-$1-"{"cluster-local-addr=$(host "$POD_IP")",cluster-{local,remote}-proto=$scheme,election-timer=5000})
  [ -z "${3:-}" ] || options+=("--db-$1-cluster-remote-addr=$(host "$3")")
  [ "$scheme" = ssl ] || options+=("--db-$1-create-insecure-remote=yes")
}

# start_server KEY: without a quorum, this waits 30 s.
start_server() {
  if [[ ! -e /etc/ovn/ovn$1_db.db && ${options[*]} != *--db-$1-cluster-remote-addr=* ]]; then
    # The oracle reads this file.
    echo "$1 at $(date --utc +%T)" >>/var/log/ovn/bootstraps
  fi
  $ctl "${options[@]}" "start_$1_ovsdb" -- --remote=db:Local_Config,Config,connections "/etc/ovn/ovn$1_local_config.db"
}

ctl=/usr/share/ovn/scripts/ovn-ctl
options=(--ovn-manage-ovsdb=no)
if [ "$scheme" = ssl ]; then
  for part in nb-db sb-db northd; do options+=("--ovn-$part-ssl-"{key=/var/run/tls/key,cert=/var/run/tls/cert,ca-cert=/var/run/tls/cacert}); done
fi
