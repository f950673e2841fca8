# shellcheck shell=bash
mkdir scripts
ln -s "$ROOT/scripts/nexus" scripts/nexus
follow tour allocate join
