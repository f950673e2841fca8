# The pools of a dual-stack ISP, for `nexus apply -f pools.yaml`. Replace the addresses and the realm with your own.
# docs/guides/pools-file.md describes the format. A field that you omit has its default.

pools:
  # IPv4 for homes, behind carrier-grade NAT.
  - id: homes4-a
    cidr: 100.64.0.0/18
    gateway: 100.64.0.1
    exclusions: [100.64.0.2-100.64.0.15]   # never given out: routers and probes
    default_ttl_seconds: 1h                # the lease time; billing's allocations are permanent
    thresholds: [80, 95]                   # utilization in percent at which watchers get an event

  # The group below takes addresses from this pool when homes4-a is full.
  - id: homes4-b
    cidr: 100.65.0.0/20
    gateway: 100.65.0.1
    default_ttl_seconds: 1h
    thresholds: [80, 95]

  # Public IPv4 addresses for businesses.
  - id: business4
    cidr: 198.51.100.0/24
    gateway: 198.51.100.1
    on_request: [198.51.100.128/25]        # only for reservations, and for addresses that the AAA server names
    default_ttl_seconds: 1h
    metadata:
      product: business

  # One /64 for the link to each subscriber's router. RADIUS sends it as Framed-IPv6-Prefix.
  - id: links6
    cidr: 2001:db8:1::/48
    prefix_length: 64
    default_ttl_seconds: 1h

  # One /56 for the network behind each router. RADIUS sends it as Delegated-IPv6-Prefix.
  - id: delegated6
    cidr: 2001:db8:100::/40
    prefix_length: 56
    default_ttl_seconds: 1h
    hold_seconds: 7d                       # a subscriber who reconnects within a week gets the same prefix

# A pool group tries its pools in this order. Its id works wherever a request names a pool.
groups:
  - id: homes4
    pools: [homes4-a, homes4-b]

# An ISP maps the realm of a RADIUS user name, as in jane@home.example, to pools and reply attributes.
isps:
  - id: home
    realm: home.example
    pools: [homes4, links6, delegated6]
    dns: [192.0.2.53, "2001:db8::53"]
    radius_attributes:
      Acct-Interim-Interval: 900

  - id: business
    realm: business.example
    pools: [business4, links6, delegated6]
    dns: [192.0.2.53, "2001:db8::53"]
    radius_attributes:
      Acct-Interim-Interval: 900

# A reservation keeps an address or prefix for one subscriber_id, mac or duid.
reservations:
  - pool_id: business4
    ip: 198.51.100.130
    subscriber_id: bakery@business.example

  - pool_id: delegated6
    ip: 2001:db8:100:ff00::/56
    subscriber_id: bakery@business.example
