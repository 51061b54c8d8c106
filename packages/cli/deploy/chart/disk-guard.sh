# shellcheck shell=bash
# The disk guard of Kube-OVN. Bash reads this file, through BASH_ENV, before every script in the patched containers of ovn-central.
#
# Kube-OVN's start script creates an empty database on the first master in NODE_IPS if that master lacks the file and finds no
# leader. Once an installation has had databases, which the file "initialized" records, a master may only join them:
#
# - A database is blocked if this master lacks its data and no other master leads it. For example, all three masters boot with empty
#   disks. Their containers wait until ovnha restores the data, and no controller finds an empty Northbound to refill.
# - The first master, if it lacks data, goes to the end of NODE_IPS for this start. For example, the leader that it has just seen is
#   switched off before the start script looks for it. The script then writes a join file instead of a cluster.
#
# Up to v1.17, one container runs both databases. It starts if only one of them is blocked, so that the other keeps its vote.
# Whatever fails here, a member of a cluster that has a file starts. Below, KEY is nb or sb.

ovnha_file() { echo "$ovnha_folder/ovn$1_db.db"; }

ovnha_name() {
  if [[ $1 == nb ]]; then echo Northbound; else echo Southbound; fi
}

# ovnha_recorded NAME: a value of the ConfigMap ovnha-disk-guard-record.
ovnha_recorded() { cat "${BASH_ENV%/*}/$1" 2>/dev/null; }

# The record outlives the chart, and this script does not.
ovnha_is_armed() { [[ -e $BASH_ENV && -e ${BASH_ENV%/*}/initialized ]]; }

ovnha_is_first() { [[ $ovnha_own == "${ovnha_all[0]}" ]]; }

ovnha_is_alone() { ((${#ovnha_others[@]} == 0)); }

# A join file is too small to have a schema.
ovnha_has_data() { [[ -s $(ovnha_file "$1") ]] && (($(wc -c <"$(ovnha_file "$1")") > 4096)); }

# Before v1.16.18, the start script replaces a file that it cannot read. Later ones exit, which stops all databases of the container.
ovnha_is_complete() { ovnha_has_data "$1" && ovsdb-tool db-name "$(ovnha_file "$1")" &>/dev/null; }

ovnha_is_standalone() { ovsdb-tool db-is-standalone "$(ovnha_file "$1")" 2>/dev/null; }

ovnha_scheme() {
  if [[ ${ENABLE_SSL:-false} == false ]]; then echo tcp; else echo ssl; fi
}

# Prints the TLS options of Kube-OVN's own ovsdb-client, one on each line. Its image translates TLS_CURVE_PREFERENCES.
ovnha_tls_options() (
  [[ $(ovnha_scheme) == ssl ]] || exit 0
  printf '%s\n' --private-key=/var/run/tls/key --certificate=/var/run/tls/cert --ca-cert=/var/run/tls/cacert
  [[ -n ${TLS_CURVE_PREFERENCES-} ]] || exit 0
  # shellcheck disable=SC1091
  . "${0%/*}/ovn-db-ssl-options.sh" >/dev/null && ovn_db_ssl_group_option
) 2>/dev/null

# Asks all other masters at once, because one that is switched off does not answer.
ovnha_has_leader() {
  local port=${NB_PORT:-6641} options address query
  [[ $1 == nb ]] || port=${SB_PORT:-6642}
  query='["_Server",{"op":"select","table":"Database","columns":["leader"],"where":[["name","==","OVN_'$(ovnha_name "$1")'"]]}]'
  mapfile -t options < <(ovnha_tls_options)
  for address in "${ovnha_others[@]}"; do
    ovsdb-client --timeout=5 "${options[@]}" query "$(ovnha_scheme):[$address]:$port" "$query" 2>/dev/null &
  done | grep -q true
}

# An admission is a time in the record. It is valid for an hour around that time, and only the first master can use it, once.
ovnha_is_admitted() {
  local time seconds format='^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-][0-9]{2}:[0-9]{2})$'
  time=$(ovnha_recorded "admit-$1")
  ovnha_is_first && [[ $time =~ $format && $time != "$(cat "$ovnha_folder/.ovnha-used-$1" 2>/dev/null)" ]] || return 1
  seconds=$(date --date "$time" +%s 2>/dev/null) || return 1
  ((seconds -= $(date +%s), -3600 < seconds && seconds < 3600))
}

# An operator who restores Northbound puts a standalone file on the first master, and lets ovn-northd fill a new Southbound.
ovnha_is_restoring() { ovnha_is_first && ovnha_is_standalone nb; }

ovnha_is_blocked() {
  ovnha_is_armed && ! ovnha_has_data "$1" || return 1
  ! ovnha_is_restoring && ! ovnha_is_admitted "$1" && ! ovnha_has_leader "$1"
}

# ovnha_write FILE TEXT: replaces the file if it differs. A full or read-only disk must not change what the guard does.
ovnha_write() (
  umask 022
  [[ -f $1 && $(<"$1") == "$2" ]] || { printf '%s\n' "$2" >"$1.new" && mv --force "$1.new" "$1"; }
) 2>/dev/null

# Prints the data directory's path within its file system. It differs if a bind mount on the node is missing.
ovnha_directory() { grep -F " $ovnha_folder " /proc/self/mountinfo | tail -n 1 | cut -d ' ' -f 4; }

# ovnha_leave_verdict KEY VERDICT TEXT
ovnha_leave_verdict() {
  ovnha_write "$ovnha_folder/.ovnha-guard-$1" "$(printf '%s\n' \
    "boot $(</proc/sys/kernel/random/boot_id)" "directory $(ovnha_directory)" "verdict $2" "says $3")"
}

# ovnha_judge KEY...: leaves a verdict for each database, and lists the blocked ones in ovnha_blocked.
ovnha_judge() {
  local key
  ovnha_blocked=()
  for key; do
    if ovnha_is_blocked "$key"; then
      ovnha_blocked+=("$key")
      ovnha_leave_verdict "$key" wiped "this master has lost its $(ovnha_name "$key") file, and finds no leader to join"
    else
      ovnha_leave_verdict "$key" admitted "$(ovnha_name "$key") may start"
    fi
  done
}

# A single master cannot be made to join, so it waits as long as any database is blocked.
ovnha_must_wait() {
  local key missing=0
  for key in "${ovnha_blocked[@]}"; do [[ -s $(ovnha_file "$key") ]] || ((++missing)); done
  if ovnha_is_alone; then ((missing > 0)); else ((missing == ${#ovnha_keys[@]})); fi
}

ovnha_backups() {
  local places='' node claim bucket
  node=$(ovnha_recorded backup-node) claim=$(ovnha_recorded backup-claim) bucket=$(ovnha_recorded backup-bucket)
  [[ -z $node ]] || places=$node:$(ovnha_recorded backup-path)
  [[ -z $claim ]] || places="the volume claim $claim"
  [[ -z $bucket ]] || places+=${places:+, and }$bucket
  echo "${places:-the volume of the Deployment ovnha}"
}

# ovnha_explain KEY...: "kubectl logs --selector" shows ten lines, of which this leaves two for Kube-OVN's own output.
ovnha_explain() {
  local key names='' admission='' namespace=${POD_NAMESPACE:-kube-system}
  for key; do
    names+=${names:+ and }$(ovnha_name "$key")
    admission+="${admission:+, }admit-$key: '\$(date -u +%FT%TZ)'"
  done
  printf '%s\n' \
    "ovnha disk guard: BLOCKED $names." \
    "This master has lost its data, and no other master leads. OVN would start empty." \
    "ovnha backs up and restores OVN's databases: https://github.com/ovnha/ovnha" \
    "Backups: $(ovnha_backups)" \
    "Is the disk mounted? To restore, run: ovnha recover --namespace $namespace" \
    "To give up the data instead, admit one empty start, and wait a few minutes:" \
    "  kubectl -n $namespace patch configmap ovnha-disk-guard-record -p \\" \
    "    \"data: {$admission}\""
}

ovnha_wait() {
  local explained
  # The first process of a container ignores a signal for which it has no handler.
  trap 'exit 1' TERM
  while ovnha_must_wait; do
    [[ $explained == "${ovnha_blocked[*]}" ]] || ovnha_explain "${ovnha_blocked[@]}"
    explained=${ovnha_blocked[*]}
    sleep 3 &
    wait $!
    ovnha_judge "${ovnha_keys[@]}"
  done
  trap - TERM
  echo "ovnha disk guard: no longer waiting."
}

# Pauses a loop in the background, and fails once the container's script has ended.
ovnha_pause() { sleep 5 && kill -0 $$ 2>/dev/null; }

# Kube-OVN's own output would push the explanation out of the log's last lines.
ovnha_keep_explaining() {
  while ovnha_pause; do
    ovnha_judge "${ovnha_blocked[@]}"
    ((${#ovnha_blocked[@]} > 0)) || return 0
    ovnha_explain "${ovnha_blocked[@]}"
  done
}

# In the split layout, "kubectl logs" shows a container that runs no database.
ovnha_relay() {
  local key blocked
  while ovnha_pause; do
    blocked=()
    for key in nb sb; do
      [[ $(cat "$ovnha_proof$key") == "${POD_NAME-}" && $(<"$ovnha_folder/.ovnha-guard-$key") == *"verdict wiped"* ]] && blocked+=("$key")
    done 2>/dev/null
    ((${#blocked[@]} == 0)) || ovnha_explain "${blocked[@]}"
  done
}

# Uses up an admission. The files that it removes have no data, and would make the start script wait for the lost cluster.
ovnha_bootstrap() {
  local file port=${NB_CLUSTER_PORT:-6643}
  [[ $1 == nb ]] || port=${SB_CLUSTER_PORT:-6644}
  file=$(ovnha_file "$1")
  echo "ovnha disk guard: creating an empty $(ovnha_name "$1"), as admitted at $(ovnha_recorded "admit-$1")."
  ovnha_write "$ovnha_folder/.ovnha-used-$1" "$(ovnha_recorded "admit-$1")"
  rm --force "$file" "${file%.db}.hdr"
  # A script that starts both databases of a cluster would create either both or neither. The timer is Kube-OVN's.
  if ovnha_is_alone || ((${#ovnha_keys[@]} == 1)); then return; fi
  ovsdb-tool --election-timer=5000 create-cluster "$file" "/usr/share/ovn/ovn-$1.ovsschema" "$(ovnha_scheme):[$ovnha_own]:$port" 2>/dev/null
}

# Northbound's container converts the standalone file, so Southbound's must have seen it first.
ovnha_let_southbound_begin() {
  local seconds
  for ((seconds = 0; seconds < 60; seconds++)); do
    [[ -e $(ovnha_file sb) ]] || sleep 1
  done
}

# Decides what the first master may create.
ovnha_guard_first() {
  local key must_join=false
  if ovnha_is_restoring; then
    if [[ ${ovnha_keys[*]} == nb ]] && ! ovnha_is_alone; then ovnha_let_southbound_begin; fi
    return 0
  fi
  for key in "${ovnha_keys[@]}"; do
    if ! ovnha_has_data "$key" && ovnha_is_admitted "$key" && ! ovnha_has_leader "$key"; then
      ovnha_bootstrap "$key" || must_join=true
    elif ! ovnha_is_complete "$key"; then
      must_join=true
    fi
  done
  if $must_join && ! ovnha_is_alone; then
    echo "ovnha disk guard: this master lacks a complete database file, and may only join."
    NODE_IPS=$(IFS=,; echo "${ovnha_others[*]},$ovnha_own")
  fi
}

# ovnha_guard KEY...: the databases that this container starts.
ovnha_guard() {
  local ovnha_keys=("$@") ovnha_folder=${OVN_DBDIR:-/etc/ovn} ovnha_proof=${OVN_RUNDIR:-/var/run/ovn}/.ovnha-guarded-
  local ovnha_own=${DB_CLUSTER_ADDR:-${POD_IP-}} ovnha_all ovnha_others=() ovnha_blocked address key
  IFS=$', \t' read -r -a ovnha_all <<<"${NODE_IPS-}"
  for address in "${ovnha_all[@]}"; do [[ $address == "$ovnha_own" ]] || ovnha_others+=("$address"); done
  # The start script refuses a node that NODE_IPS does not list. With DYNAMIC_PEERS, Kube-OVN has its own recovery.
  [[ ${#ovnha_others[@]} -lt ${#ovnha_all[@]} && ${DYNAMIC_PEERS-} != true ]] || return 0
  if (($# == 0)); then
    ovnha_relay &
    return 0
  fi

  # The proof that the guard has run names the pod, and is in a directory that a reboot empties.
  for key; do ovnha_write "$ovnha_proof$key" "${POD_NAME-}"; done
  ovnha_judge "$@"
  if ovnha_must_wait; then ovnha_wait; fi
  if ovnha_is_armed && ovnha_is_first; then ovnha_guard_first; fi
  ((${#ovnha_blocked[@]} > 0)) || return 0
  ovnha_explain "${ovnha_blocked[@]}"
  ovnha_keep_explaining &
}

# The probes use bash too.
case ${0##*/}:${OVN_CENTRAL_COMPONENT:-all} in
start-db.sh:all) ovnha_guard nb sb ;;
start-ovn-component.sh:[ns]b) ovnha_guard "$OVN_CENTRAL_COMPONENT" ;;
start-ovn-component.sh:manager) ovnha_guard ;;
esac
