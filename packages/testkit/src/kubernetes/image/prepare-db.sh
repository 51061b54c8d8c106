# What start-db.sh does with the files in /etc/ovn before it starts the servers. KEY is nb or sb.
# shellcheck shell=bash disable=SC2154 # common.sh and the pod set the variables.

# set_aside FILE REASON: renames the file if it exists.
set_aside() { [ ! -e "$1" ] || mv --verbose "$1" "$1.$2-$EPOCHSECONDS-$RANDOM"; }

is_id() { [[ $1 =~ ^[0-9a-f-]{36}$ && $1 == *[1-9a-f]* ]]; }

peers() { tr , '\n' <<<"$NODE_IPS" | grep -vxF "$POD_IP" || true; }

# live_cluster_ids KEY: the distinct cluster IDs that the other members' servers report, one per line.
live_cluster_ids() {
  local address
  for address in $(peers); do server_column "$1" "$address" cid 2>/dev/null || true; done |
    { grep -oE '[0-9a-f]{8}-[0-9a-f-]{27}' || true; } | sort -u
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
  cluster=$(grep -oP '"cluster_id": *"\K[^"]+' "$header" || true)
  server=$(grep -oP '"server_id": *"\K[^"]+' "$header" || true)
  if ! is_id "$server" || [ -z "$(peers)" ]; then
    set_aside "$header" invalid
    return
  fi
  for attempt in {1..7}; do
    live=$(live_cluster_ids "$1")
    [[ -z $live && $attempt != 7 ]] || break
    echo "no other $1 server answers (attempt $attempt of 7)"
    pause 10
  done
  [[ $live != *$'\n'* ]] || { echo "the other $1 servers are in different clusters" && exit 1; }
  if is_id "${live:-$cluster}"; then write_join_file "$1" "${live:-$cluster}" "$server"; fi
  is_id "$cluster" && [ "${live:-$cluster}" = "$cluster" ] || set_aside "$header" invalid
}

# Keeps the most records that check-cluster accepts. It accepts no file that has only its first record.
cut_damage() {
  local lines
  for ((lines = $(wc -l <"$1") / 2 * 2; lines > 2; lines -= 2)); do
    sed -i "$((lines + 1)),\$d" "$1"
    if ovsdb-tool check-cluster "$1" 2>/dev/null; then return; fi
  done
  return 1
}

check_clustered_file() {
  local file=/etc/ovn/ovn$1_db.db header=/etc/ovn/ovn$1_db.hdr complaint live server
  if complaint=$(ovsdb-tool check-cluster "$file" 2>&1) && [[ $complaint != *"not joined"* ]]; then return; fi
  if [[ $complaint == *"not joined"* ]]; then
    ((EPOCHSECONDS - $(stat --format=%W "$file") >= 120)) || return 0
    set_aside "$file" failed-join
  else
    echo "$file fails the check: $complaint"
    cp "$file" "$file.backup-$EPOCHSECONDS-$RANDOM"
    if cut_damage "$file"; then return; fi
    server=$(ovsdb-tool db-sid "$file")
    live=$(live_cluster_ids "$1")
    is_id "$live" || { echo "there is no single live $1 cluster to join" && exit 1; }
    write_join_file "$1" "$live" "$server"
  fi
  set_aside "$header" invalid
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
  if [ -e "$file" ] && [ "$(ovsdb-tool db-name "$file")" != "${schema[$1]}" ]; then set_aside "$file" backup; fi
  if [[ ! -e $file && -e /etc/ovn/ovn$1_db.hdr ]]; then
    rejoin "$1"
    [ ! -e "$file" ] || return 0
  fi
  if [ -e "$file" ] && ovsdb-tool db-is-clustered "$file"; then check_clustered_file "$1"; fi
  create_listener "$1" "$2"
}
