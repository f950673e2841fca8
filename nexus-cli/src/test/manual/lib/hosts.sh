# shellcheck shell=bash
# Resolves the manual's node names to 127.0.0.1, 127.0.0.2 and 127.0.0.3 within the scenario.
{
  cat /etc/hosts
  printf '127.0.0.%d n%d.example.net\n' 1 1 2 2 3 3
} >hosts
mount --bind hosts /etc/hosts
export no_proxy=example.net
