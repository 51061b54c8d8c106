#!/bin/bash
# unpack-debian.sh SUITE FOLDER [PACKAGE...]: unpacks Open vSwitch and OVN of another Debian suite, such as trixie, with their libraries.
# FOLDER/usr gets programs that run on this machine. It needs patchelf, installs nothing, and leaves the state of apt alone.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: unpack-debian.sh SUITE FOLDER [PACKAGE...]" >&2; exit 64; }
command -v patchelf >/dev/null || { echo "patchelf is not installed; run: apt-get install patchelf" >&2; exit 1; }
suite=$1
mkdir -p "$2"
cd "$2"

mkdir -p apt/{lists/partial,cache/archives/partial,none} packages usr/{bin,sbin,share}
: >apt/status
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
[ -n "$mirror" ] || { echo "apt knows no mirror of Debian; run: apt-get update" >&2; exit 1; }
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >apt/sources.list
apt=(apt-get -qq -o "Dir::Etc::sourcelist=$PWD/apt/sources.list" -o "Dir::Etc::sourceparts=$PWD/apt/none"
  -o "Dir::State::lists=$PWD/apt/lists" -o "Dir::Cache=$PWD/apt/cache" -o "Dir::State::status=$PWD/apt/status")
"${apt[@]}" update
"${apt[@]}" --download-only --no-install-recommends install openvswitch-switch ovn-central ovn-host "${@:3}"
for package in apt/cache/archives/*.deb; do dpkg-deb --extract "$package" packages; done
rm -r apt

cp -r packages/usr/share/{ovn,openvswitch} usr/share/
cp packages/usr/{sbin/ovsdb-server,lib/openvswitch-switch/ovs-vswitchd} usr/sbin/
cp packages/usr/bin/{ovsdb-{tool,client},ovs-{appctl,vsctl},ovn-{northd,controller,nbctl,sbctl,appctl,trace}} usr/bin/
libraries=("$PWD"/packages/usr/lib/*-linux-gnu)
for program in usr/{bin,sbin}/*; do
  patchelf --set-interpreter "${libraries[0]}"/ld-linux-*.so.? --force-rpath --set-rpath "${libraries[0]}" "$program"
done
echo "$(usr/sbin/ovsdb-server --version | sed -n 1p) is ready. For the lab: OVNHA_LAB_OVS=$PWD"
