# shellcheck shell=bash
start_node
nexus pool create homes --cidr 100.64.0.0/20 --ttl 1h
nexus isp set acme --realm acme.example --pool homes
follow export change shrink prune json
