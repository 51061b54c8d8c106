#!/bin/sh
# clean.sh FOLDER: when its input ends, kills the servers of a lab and unmounts their disks.
read -r _
# The brackets keep grep from finding itself.
for found in $(grep -ls -e "-[-]unixctl=$1/" /proc/[0-9]*/cmdline); do
  pid=${found#/proc/}
  kill -KILL "${pid%/cmdline}"
done
for disk in "$1"/*/state; do
  if grep -qF " $disk " /proc/mounts; then umount -l "$disk"; fi
done
