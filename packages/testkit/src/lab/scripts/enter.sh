#!/bin/sh
# enter.sh HOST [COMMAND...]: a shell or a command on a host of the lab that this copy of the script belongs to.
lab=${0%/usr/local/lib/lab/enter.sh}
read -r pid <"$lab/${1:?usage: enter.sh HOST [COMMAND...]}/pid" || { echo "the lab has no running host $1" >&2; exit 1; }
shift
[ $# -gt 0 ] || set -- bash
exec nsenter --target "$pid" --mount --net --uts --pid env -i -C /root HOME=/root TERM="${TERM:-dumb}" LANG=C.UTF-8 \
  PATH=/usr/local/bin:/usr/sbin:/usr/bin "$@"
