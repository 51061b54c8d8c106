# shellcheck shell=bash
# The disk guard of Kube-OVN. Bash reads this file, through BASH_ENV, before every script in the container ovn-central.
#
# Kube-OVN's start script creates an empty cluster on the first master in NODE_IPS if that master lacks a database file and finds no
# leader. Once an installation has had databases, which the file "initialized" records, a master may only join them:
#
# - A master without any database file waits until another master has a leader. For example, all three masters boot with empty
#   disks. They wait until ovnha restores the data, and no controller finds an empty Northbound to refill.
# - The first master, if it lacks a complete file, goes to the end of NODE_IPS for this start. For example, the leader that it has
#   just seen is switched off before the start script looks for it. The script then writes a join file instead of a cluster.
#
# A standalone file passes, because an operator has put it there to restore it. Whatever fails here, a member with a file starts.

ovnha_has_any_file() {
  [[ -s $ovnha_folder/ovnnb_db.db || -s $ovnha_folder/ovnsb_db.db ]]
}

ovnha_is_standalone() {
  ovsdb-tool db-is-standalone "$ovnha_folder/ovn$1_db.db" 2>/dev/null
}

# The start script sets aside a corrupt file, and a join file after two minutes. A join file is too small to have a schema.
ovnha_is_complete() {
  local file=$ovnha_folder/ovn$1_db.db
  ovsdb-tool db-name "$file" &>/dev/null && (($(wc -c <"$file") > 4096))
}

ovnha_has_leader() {
  local scheme=tcp keys=() address
  local query='["_Server",{"op":"select","table":"Database","columns":["leader"],"where":[["name","==","OVN_Northbound"]]}]'
  if [[ ${ENABLE_SSL:-false} != false ]]; then
    scheme=ssl
    keys=(--private-key=/var/run/tls/key --certificate=/var/run/tls/cert --ca-cert=/var/run/tls/cacert)
  fi
  for address in "${ovnha_others[@]}"; do
    [[ $(ovsdb-client --timeout=5 "${keys[@]}" query "$scheme:[$address]:${NB_PORT:-6641}" "$query" 2>/dev/null) == *true* ]] && return
  done
  return 1
}

# The record outlives the chart, and this script does not.
ovnha_is_armed() {
  [[ -e $BASH_ENV && -e ${BASH_ENV%/*}/initialized ]]
}

ovnha_must_wait() {
  ovnha_is_armed && ! ovnha_has_any_file && ! ovnha_has_leader
}

ovnha_explain() {
  printf '%s\n' \
    "ovnha disk guard: $1" \
    "This Kube-OVN has had databases before, so this master may join a cluster, but" \
    "not create an empty one. Its disk may have been wiped, or may not be mounted." \
    "If no master has a leader, and ovnha's keeper does not repair that, run:" \
    "  ovnha recover --namespace ${POD_NAMESPACE:-kube-system}"
}

ovnha_guard() {
  local ovnha_folder=${OVN_DBDIR:-/etc/ovn} ovnha_others=() address
  local own=${DB_CLUSTER_ADDR:-${POD_IP-}} all
  IFS=$', \t' read -r -a all <<<"${NODE_IPS-}"
  for address in "${all[@]}"; do [[ $address == "$own" ]] || ovnha_others+=("$address"); done
  # The start script refuses a node that NODE_IPS does not list. With DYNAMIC_PEERS, Kube-OVN has its own recovery.
  [[ ${#ovnha_others[@]} -lt ${#all[@]} && ${DYNAMIC_PEERS-} != true ]] || return 0

  if ovnha_must_wait; then
    ovnha_explain "BLOCKED, because this master has no database files."
    echo "To give up the data and start with empty databases, uninstall the ovnha chart."
    # The first process of a container ignores a signal for which it has no handler.
    trap 'exit 1' TERM
    while sleep 3 & wait $!; ovnha_must_wait; do :; done
    trap - TERM
    echo "ovnha disk guard: no longer blocked."
  fi

  ovnha_is_armed && [[ $own == "${all[0]}" && ${#ovnha_others[@]} -gt 0 ]] || return 0
  if ovnha_is_complete nb && ovnha_is_complete sb; then return 0; fi
  if ovnha_is_standalone nb || ovnha_is_standalone sb; then return 0; fi
  ovnha_explain "this master lacks a complete database file, and tries to join."
  NODE_IPS=$(IFS=,; echo "${ovnha_others[*]},$own")
}

# The probes use bash too.
if [[ $0 == */start-db.sh ]]; then ovnha_guard; fi
