# shellcheck shell=bash
# Installs what the tests need on Debian 12. .ci/run and .ci/long source this file at the top of the repository.

give_up() {
  echo "$1"
  echo "0 passed, 1 failed, 0 skipped"
  exit 1
}

as_root() {
  if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo --preserve-env=DEBIAN_FRONTEND "$@"; fi
}

export DEBIAN_FRONTEND=noninteractive
.ci/install-packages || give_up "The Debian packages could not be installed."

tools="${XDG_CACHE_HOME:-$HOME/.cache}/ovnha-ci"

# These packages are only unpacked, because installing them would start services.
for name in prometheus prometheus-alertmanager; do
  if ! command -v "$name" >/dev/null && [ ! -x "$tools/prometheus/usr/bin/$name" ]; then
    echo "Unpacking $name to $tools …"
    (
      mkdir -p "$tools" && cd "$tools" && rm -f "$name"_*.deb &&
        { apt-get download -qq "$name" || { as_root apt-get update -qq && apt-get download -qq "$name"; }; } &&
        dpkg-deb --extract "$name"_*.deb prometheus && rm "$name"_*.deb
    ) >/dev/null || give_up "The Debian package $name could not be unpacked."
  fi
done
PATH="$tools/prometheus/usr/bin:$PATH"
# Debian's Alertmanager reads its templates from a fixed place.
templates=usr/share/prometheus/alertmanager
[ -e "/$templates" ] || as_root install -D -m 644 -t "/$templates" "$tools/prometheus/$templates"/*.tmpl

# unpack_release SUITE: unpacks Open vSwitch and OVN of that Debian suite to $tools/ovs-SUITE, unless they are there.
unpack_release() {
  local folder="$tools/ovs-$1"
  [ ! -e "$folder/complete" ] || [ ! -x "$folder/usr/bin/ovn-trace" ] || return 0
  echo "Unpacking Open vSwitch and OVN of Debian $1 to $folder …"
  rm -rf "$folder"
  { as_root apt-get update -qq && packages/testkit/unpack-debian.sh "$1" "$folder" && touch "$folder/complete"; } >/dev/null ||
    give_up "The packages of Debian $1 could not be unpacked."
}

unpack_release trixie
# shellcheck disable=SC2034 # The scripts that source this file use it.
release="$tools/ovs-trixie"

if [ ! -e "$(packages/testkit/fetch-kubernetes.sh --where)/complete" ]; then
  echo "Fetching Kubernetes to $tools …"
  { as_root apt-get update -qq && packages/testkit/fetch-kubernetes.sh; } >/dev/null ||
    give_up "The programs of the Kubernetes lab could not be fetched."
fi

if [ ! -e "$tools/minio/complete" ]; then
  echo "Installing MinIO to $tools …"
  rm -rf "$tools/minio"
  { micromamba create --yes --quiet --prefix "$tools/minio" --override-channels --channel conda-forge minio-server=2025.01.20.14.49.07 &&
    touch "$tools/minio/complete"; } >/dev/null || give_up "MinIO could not be installed from conda-forge."
fi

# Installs a copy of the official build for this user alone. The labs and the single executable copy the one file `node`, so the
# build of conda-forge, which needs its own shared libraries, does not serve.
install_node() {
  local version=26.15.1 machine
  if [ "$("$tools/node_modules/.bin/node" --version 2>/dev/null)" != "v$version" ]; then
    case "$(uname -m)" in aarch64) machine=arm64 ;; *) machine=x64 ;; esac
    echo "Installing Node.js $version to $tools …"
    command -v npm >/dev/null || as_root apt-get install -y -qq --no-install-recommends npm >/dev/null ||
      give_up "The Debian package npm could not be installed."
    npm install --silent --prefix "$tools" "node-linux-$machine@$version" npm@11 || give_up "Node.js could not be installed with npm."
  fi
  PATH="$tools/node_modules/.bin:$PATH"
}

# Debian 12 has Node.js 18.
node -e 'process.exit(process.versions.node.localeCompare("26.15", "en", { numeric: true }) >= 0 ? 0 : 1)' 2>/dev/null || install_node

# Property tests draw the same cases in every run of CI: what passed once passes again.
export OVNHA_SEED="${OVNHA_SEED:-1}"

# Makes the tests with real servers mandatory, so that a missing program fails them instead of skipping them.
require_servers() {
  export OVNHA_REQUIRE_OVS=1 OVNHA_REQUIRE_S3=1 PATH="$PATH:$tools/minio/bin"
}
