#!/bin/bash
# The probes of ovn-central. They fail unless the container's programs run, and while a server is joining or cannot win an election.
set -eu
. /kube-ovn/common.sh
component=${OVN_CENTRAL_COMPONENT:-all}
[[ $component == [ns]b ]] || [ -e "/proc/$(</var/run/ovn/ovn-northd.pid)" ]
for key in nb sb; do
  [[ $component == all || $component == "$key" ]] || continue
  status=$(raft_status $key)
  case $status in *"Status: failed"* | *"Status: joining"* | *"Status: disconnected"*"Role: candidate"*) echo "$key has no quorum" && exit 1 ;; esac
done
