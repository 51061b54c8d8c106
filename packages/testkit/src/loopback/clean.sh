#!/bin/sh
# clean.sh FOLDER: when its input ends, kills the servers that run in the folder.
read -r _
# The brackets keep grep from finding itself.
for found in $(grep -ls -e "-[-]unixctl=$1/" /proc/[0-9]*/cmdline); do
  pid=${found#/proc/}
  kill -KILL "${pid%/cmdline}"
done
