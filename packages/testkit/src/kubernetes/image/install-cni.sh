#!/bin/bash
# The init container of kube-ovn-cni. It needs no controller, but it runs only when the pod is new or its node has booted.
set -eu
. /kube-ovn/common.sh
file=$(flag cni-conf-dir "$@")/$(flag cni-conf-name "$@")
[ -e "$file" ] || install -m 600 "$(flag cni-conf-file "$@")" "$file"
