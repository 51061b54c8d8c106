#!/bin/sh
# enter.sh MACHINE [COMMAND...]: a shell or a command on a machine of the lab that this copy of the script belongs to.
# The machine "lab" takes the orders of orders.ts.
# An operator sees the files of the real machine, and starts in the present folder.
lab=${0%/scripts/enter.sh}
name=${1:?usage: enter.sh MACHINE [COMMAND...]}
[ "$name" != lab ] || { shift; exec node --input-type=module - "$lab/orders.sock" "$@" <"$lab/scripts/order.mjs"; }
read -r pid <"$lab/$name/pid" || { echo "the lab has no running machine $name" >&2; exit 1; }
shift
[ $# -gt 0 ] || set -- bash
case $name in master*) folder=/ ;; *) folder=$PWD ;; esac
exec nsenter --target "$pid" --mount --net --uts --pid --ipc env -i -C "$folder" TERM="${TERM:-dumb}" LANG=C.UTF-8 \
  HOME="/run/lab/$name/home" KUBECONFIG="/run/lab/$name/home/.kube/config" PATH="/usr/local/lib/lab:/usr/local/bin:/usr/sbin:/usr/bin:$PATH" "$@"
