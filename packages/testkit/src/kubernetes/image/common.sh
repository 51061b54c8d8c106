# What the scripts of the image share.
scheme=tcp
keys=()
if [ "${ENABLE_SSL:-false}" = true ]; then
  scheme=ssl
  keys=(--private-key=/var/run/tls/key --certificate=/var/run/tls/cert --ca-cert=/var/run/tls/cacert)
fi
declare -A schema=([nb]=OVN_Northbound [sb]=OVN_Southbound) client_port=([nb]=6641 [sb]=6642) raft_port=([nb]=6643 [sb]=6644)

# host ADDRESS: an IP address in brackets, or a DNS name.
host() { if [[ $1 == *.svc.* ]]; then echo "$1"; else echo "[$1]"; fi; }

# remotes ADDRESSES PORT: both lists have commas.
remotes() {
  if [[ $1 == *.svc.* ]]; then echo "$scheme:${1//,/:$2,$scheme:}:$2"; else echo "$scheme:[${1//,/]:$2,$scheme:[}]:$2"; fi
}

# flag NAME ARGUMENT...: the value of --NAME=VALUE.
flag() {
  local each
  for each in "${@:2}"; do [[ $each != "--$1="* ]] || echo "${each#*=}"; done
}

control() { ovn-appctl --timeout=10 --target="/var/run/ovn/ovn$1_db.ctl" "${@:2}"; }

# raft_status KEY: the output of cluster/status. A standalone server that answers counts as a leader.
raft_status() {
  if [[ $NODE_IPS != *,* ]] && ovsdb-tool db-is-standalone "/etc/ovn/ovn$1_db.db"; then
    control "$1" ovsdb-server/list-dbs >/dev/null && echo "Role: leader"
  else
    control "$1" cluster/status "${schema[$1]}"
  fi
}

# server_column KEY ADDRESS COLUMN [SECONDS]: a server's reply about its database's row in _Server.
server_column() {
  local ask="{\"op\":\"select\",\"table\":\"Database\",\"columns\":[\"$3\"],\"where\":[[\"name\",\"==\",\"${schema[$1]}\"]]}"
  ovsdb-client --timeout="${4:-10}" "${keys[@]}" query "$(remotes "$2" "${client_port[$1]}")" "[\"_Server\",$ask]"
}

# leader_among KEY ADDRESSES [SECONDS]: the first address with a server that leads.
leader_among() {
  local address
  for address in ${2//,/ }; do
    if [[ $(server_column "$1" "$address" leader "${3:-10}") == *true* ]]; then
      echo "$address"
      return
    fi
  done
}

# api METHOD PATH [BODY]: the API server's reply about a resource of this namespace.
api() {
  local account=/var/run/secrets/kubernetes.io/serviceaccount body=${3:-}
  printf '%s\r\n' "$1 /api/v1/namespaces/$POD_NAMESPACE/$2 HTTP/1.0" "Authorization: Bearer $(<$account/token)" \
    "Content-Type: application/merge-patch+json" "Content-Length: ${#body}" "" "$body" |
    timeout 10 openssl s_client -quiet -CAfile $account/ca.crt "$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT" 2>/dev/null
}

# Answers the kubelet's probes. /readyz succeeds while /tmp/probes/readyz exists.
serve_probes() {
  mkdir -p /tmp/probes
  /kube-ovn/busybox httpd -p "$1" -h /tmp/probes
}

# The first process of a container ignores a signal that it has no handler for.
trap exit TERM
pause() {
  sleep "$1" &
  wait $!
}
