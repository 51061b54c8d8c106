#!/bin/sh
# stand-in.sh FOLDER kubectl|ssh ARGUMENTS: answers as a platform does; see platforms.ts.
# FOLDER/at/PLACE has the files of a host, or of a container (HOST.NAME, POD.NAME). A socket is a file with its answer.
# FOLDER/pods has one line for each pod: name, node, and its labels as selectors. FOLDER/failure is printed instead of an answer.
root=$1 program=$2
shift 2
[ "${1:-}" != --inside ] || { program=inside; shift; }
fail() { echo "$1" >&2; exit "${2:-1}"; }
print() { while IFS= read -r line; do printf '%s\n' "$line"; done <"$1"; }
if [ -e "$root/failure" ]; then
  print "$root/failure" >&2
  [ "$program" = ssh ] && exit 255 || exit 1
fi

inside() {
  place=$1 at=$root/at/$1
  shift
  case "$*" in
  hostname) echo "$place" ;;
  ls*) for path; do [ ! -e "$at$path" ] || echo "$path"; done ;;
  ovs-appctl*)
    [ -e "$at$3" ] && [ ! -e "$at/stopped.${3##*/}" ] || fail "ovs-appctl: cannot connect to \"$3\" (No such file or directory)"
    case $5 in cluster/status) print "$at$3" ;; *storage-status) echo "status: ok" ;; esac
    ;;
  ovsdb-client*)
    name=${4##*/}
    [ -e "$at${4#unix:}" ] && [ ! -e "$at/stopped.${name%.sock}.ctl" ] || fail "ovsdb-client: failed to connect to \"$4\" (No such file or directory)"
    print "$at${4#unix:}"
    ;;
  "docker exec --interactive "*)
    [ -d "$at.$4" ] || fail "Error response from daemon: No such container: $4"
    [ ! -e "$at.$4/down" ] || fail "Error response from daemon: container 5d1c is not running"
    container=$place.$4
    shift 4
    inside "$container" "$@"
    ;;
  "sh -c systemctl "*)
    systemctl() { (inside "$place" systemctl "$@"); }
    eval "$3"
    ;;
  "systemctl reset-failed kolla-"*) rm -f "$at/start-limit" ;;
  "systemctl "*" kolla-"*-container.service)
    name=${3#kolla-}
    container=$at.${name%-container.service}
    [ -d "$container" ] || fail "Failed to $2 $3: Unit $3 not found." 5
    [ "$2" = stop ] || [ ! -e "$at/start-limit" ] || fail "Job for $3 failed because start of the service was attempted too often."
    if [ "$2" = stop ]; then : >"$container/down"; else rm -f "$container/down"; fi
    ;;
  "snap "*" microovn.ovn-ovsdb-server-"[ns]b)
    mark=$at/stopped.ovn${3##*-}_db.ctl
    if [ "$2" = stop ]; then : >"$mark"; else rm -f "$mark"; fi
    ;;
  *) fail "sh: 1: $1: not found" 127 ;;
  esac
}

if [ "$program" = inside ]; then inside "$@"; exit; fi
if [ "$program" = ssh ]; then
  while [ "$1" != -- ]; do shift; done
  # The runner sends "exec sh -c SCRIPT", and the command follows the marks in that script.
  eval "set -- $3 $2"
  eval "${4%%started; *}started; inside $5 ${4#*started; }"
  exit
fi

words= optional= selector= only= output= container= namespace=default
while [ $# -gt 0 ] && [ "$1" != -- ]; do
  case $1 in
  --selector=* | --output=* | --container=* | --namespace=*) name=${1%%=*} && eval "${name#--}=\${1#*=}" ;;
  --field-selector=spec.nodeName=*) only=${1##*=} ;;
  --ignore-not-found) optional=yes ;;
  -*) ;;
  *) words="$words${words:+ }$1" ;;
  esac
  shift
done
# The only pods of a set of apps are those of the first.
case $selector in "app in ("*) selector=${selector#*(} selector=app=${selector%%[,)]*} ;; esac
read -r own label <"$root/cluster"
# Prints the pods that the arguments select.
selected() {
  [ "$namespace" = "$own" ] || return 0
  while read -r pod node labels; do
    [ ! -e "$root/gone.$pod" ] && [ "${1:-$pod}" = "$pod" ] && [ "${only:-$node}" = "$node" ] || continue
    case $labels in *"$selector"*) echo "$pod" ;; esac
  done <"$root/pods"
}
must_exist() { [ -n "$(selected "$1")" ] || fail "Error from server (NotFound): pods \"$1\" not found"; }

pod_json() {
  script=
  for down in "$root/at/$1".*/down; do [ ! -e "$down" ] || script='s/"running"/"waiting"/g'; done
  [ ! -e "$root/evicted.$1" ] || script='s/"Running"/"Failed"/'
  sed "$script" "$root/$1.json"
}

case $words in
"get pods "*)
  [ -z "$optional" ] || [ -n "$(selected "${words##* }")" ] || exit 0
  must_exist "${words##* }" && pod_json "${words##* }"
  ;;
"get pods")
  comma=
  printf '{"items":['
  for pod in $(selected); do printf %s "$comma" && pod_json "$pod" && comma=,; done
  echo ']}'
  ;;
"exec "*)
  pod=${words#* }
  must_exist "$pod"
  [ -d "$root/at/$pod.$container" ] || fail "Error from server (BadRequest): container $container is not valid for pod $pod"
  [ ! -e "$root/at/$pod.$container/down" ] || fail "error: unable to upgrade connection: container not found (\"$container\")"
  [ ! -e "$root/evicted.$pod" ] || fail "error: cannot exec into a container in a completed pod; current phase is Failed"
  # The runner puts "sh -c SCRIPT NAME" before each command.
  script=$4
  shift 5
  exec sh -c "$script" sh "$0" --inside "$pod.$container" "$@"
  ;;
# A label decides only where a new pod starts. It does not end a pod that runs.
"label node "*" ${label%=*}-") : >"$root/closed" ;;
"label node "*" $label") rm -f "$root/closed" "$root/gone."* ;;
"delete pod"*)
  for pod in $(set -- ${words#delete pod}; [ $# -gt 0 ] || selected; for name; do selected "$name"; done); do
    echo "$pod" >>"$root/deleted"
    [ ! -e "$root/closed" ] || : >"$root/gone.$pod"
  done
  ;;
*) fail "error: unknown command \"$words\" for \"kubectl\"" ;;
esac
