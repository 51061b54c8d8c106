#!/bin/bash
# Both probes of ovn-central. They fail unless all three programs run, and while a server is joining or cannot win an election.
set -eu
. /kube-ovn/common.sh
[ -e "/proc/$(</var/run/ovn/ovn-northd.pid)" ]
for key in nb sb; do
  status=$(raft_status $key)
  case $status in *"Status: failed"* | *"Status: joining"* | *"Status: disconnected"*"Role: candidate"*) echo "$key has no quorum" && exit 1 ;; esac
done
