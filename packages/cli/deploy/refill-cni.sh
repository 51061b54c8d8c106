#!/bin/sh
# refill-cni.sh FILE COPY: keeps a copy of the node's CNI configuration, and puts it back if its folder is empty.
# It always exits with 0, because the databases must start even if this fails.
file=$1 copy=$2
folder=${file%/*}
umask 022

# A new file gets its name only when it is complete. ls does not list the hidden draft.
draft() { cp -- "$1" "$2/.ovnha-cni" && sync "$2/.ovnha-cni"; }

names=$(ls -- "$folder") || exit 0
if [ -z "$names" ]; then
  if [ ! -s "$copy" ]; then
    echo "$folder is empty, and there is no saved CNI configuration to restore. The CNI node agent will write one once the OVN databases are available."
  # ln never replaces a file that the node agent has written meanwhile.
  elif draft "$copy" "$folder" && ln -T -- "$folder/.ovnha-cni" "$file"; then
    echo "$folder was empty; $file was restored from $copy"
  fi
  rm -f -- "$folder/.ovnha-cni"
elif [ "$names" != "${file##*/}" ]; then
  # With only one of several files, pods would start in the wrong network.
  rm -f -- "$copy"
  echo "$folder contains files other than ${file##*/}, so ovnha will not save or restore the CNI configuration on this node"
elif [ -s "$file" ] && draft "$file" "${copy%/*}" && mv -T -- "${copy%/*}/.ovnha-cni" "$copy"; then
  echo "$file was copied to $copy"
fi
exit 0
