# The HTTP API of Nexus. Each node serves this document at GET /openapi.json, with its own version in info.version.
# Update it together with the routes: OpenApiTest, OpenApiSchemasTest and OpenApiAnswersTest compare it with the server.
openapi: '3.1.0'

info:
  title: Nexus
  version: unversioned
  description: >-
    Clustered IP address allocation. Any node accepts any request. An error response has a body if the request was a
    POST, PUT or PATCH, or if it accepts application/json.
  license:
    name: Apache 2.0
    identifier: Apache-2.0

# The empty entry stands for a network grant, and for a node that does not require authentication.
security:
  - bearer: []
  - apiKey: []
  - clientCertificate: []
  - deviceSignature: []
  - {}

tags:
  - {name: allocations, description: 'Allocate, renew, release and look up addresses.'}
  - {name: pools, description: Address pools and reservations.}
  - {name: groups, description: 'Pool groups, which allocate from several pools in order.'}
  - {name: isps, description: ISP configurations.}
  - {name: records, description: 'Subscriber, session and device records.'}
  - {name: radius, description: Endpoints for the FreeRADIUS rlm_rest module.}
  - {name: short routes, description: Routes that mirror the gRPC API and return its messages as JSON.}
  - {name: operations, description: 'Health, status, metrics, verification and the key space.'}

paths:
  /api/v1/allocations:
    get:
      operationId: listAllocations
      tags: [allocations]
      summary: List allocations
      description: An allocation must match every filter.
      parameters:
        - $ref: '#/components/parameters/PoolFilter'
        - $ref: '#/components/parameters/GatewayFilter'
        - $ref: '#/components/parameters/CircuitFilter'
        - $ref: '#/components/parameters/PrefixFilter'
        - $ref: '#/components/parameters/SuspectFilter'
        - $ref: '#/components/parameters/Within'
        - $ref: '#/components/parameters/PageSize'
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/ListFormat'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The matching allocations. A JSON page can be short even if another page follows.
          content:
            application/json: {schema: {$ref: '#/components/schemas/AllocationPage'}}
            application/x-ndjson: {schema: {type: string}}
            text/csv: {schema: {type: string}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    post:
      operationId: allocate
      tags: [allocations]
      summary: Allocate an address
      description: Repeating the request returns the same address.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/AllocateBodyV1'}}}
      responses:
        '200':
          description: The subscriber already holds this allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocationV1'}}}
        '201':
          description: The address was allocated.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocationV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409': {$ref: '#/components/responses/AllocationRejected'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '422':
          description: Replaces 409 when the pool rejects a subscriber that holds an address in another pool.
          content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/allocations/by-ip/{ip}:
    get:
      operationId: getByAddress
      tags: [allocations]
      summary: Look up the allocation that contains an address
      parameters:
        - $ref: '#/components/parameters/Ip'
        - $ref: '#/components/parameters/Space'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/FoundAllocation'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/Error', description: The allocation does not exist (NO_SUCH_ALLOCATION).}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/allocations/{subscriber}:
    get:
      operationId: getAllocation
      tags: [allocations]
      summary: Look up a subscriber's allocations
      description: >-
        Results are ordered IPv4 before IPv6, then newest first, but a pool's lease with IAID 0 precedes those that an
        import has numbered. If the subscriber's realm belongs to an ISP, allocations
        in pools that only other ISPs use come last. `GET /api/v1/allocations/expiring?within=1h` lists
        expiring allocations instead, and accepts the filter, paging and format parameters.
      parameters:
        - $ref: '#/components/parameters/Subscriber'
        - $ref: '#/components/parameters/PoolFilter'
        - name: all
          in: query
          schema: {type: boolean}
          description: Return all of the subscriber's allocations as a list.
        - name: within
          in: query
          schema: {type: string}
          description: >-
            With `expiring` as the subscriber, list the leases that expire within this duration, such as `1h`.
        - $ref: '#/components/parameters/GatewayFilter'
        - $ref: '#/components/parameters/CircuitFilter'
        - $ref: '#/components/parameters/PrefixFilter'
        - $ref: '#/components/parameters/PageSize'
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/ListFormat'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The first allocation, a list with `all=true`, or a page with `within`.
          content:
            application/json:
              schema:
                anyOf:
                  - $ref: '#/components/schemas/FoundAllocation'
                  - $ref: '#/components/schemas/AllocationList'
                  - $ref: '#/components/schemas/AllocationPage'
            application/x-ndjson: {schema: {type: string}}
            text/csv: {schema: {type: string}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: release
      tags: [allocations]
      summary: Release a subscriber's allocations
      parameters:
        - $ref: '#/components/parameters/Subscriber'
        - $ref: '#/components/parameters/PoolFilter'
        - name: all
          in: query
          schema: {type: boolean}
          description: Release all allocations even with a `request_id`, which otherwise selects one.
        - name: generation
          in: query
          schema: {type: integer}
          description: With `pool_id`, release only if the allocation still has this generation.
        - name: token
          in: query
          schema: {type: string}
          description: "With gateway_id: the token of the session's latest response. A later grant to this BNG keeps the lease."
        - name: gateway_id
          in: query
          schema: {type: string}
          description: With `pool_id`, do not release an allocation that has moved to another BNG.
        - {name: duid, in: query, schema: {type: string}, description: 'With `pool_id`, the DUID of the DHCPv6 client.'}
        - {name: iaid, in: query, schema: {type: integer}, description: 'With `duid`, the identity association id.'}
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/RetryAge'
      responses:
        '204':
          description: The allocations were released.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/allocations/{subscriber}/confirm:
    post:
      operationId: confirm
      tags: [allocations]
      summary: Confirm an offer
      parameters:
        - $ref: '#/components/parameters/Subscriber'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ConfirmBodyV1'}}}
      responses:
        '200':
          description: The confirmed allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocationV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/allocations/{subscriber}/decline:
    post:
      operationId: decline
      tags: [allocations]
      summary: Decline an address that is in use elsewhere
      parameters:
        - $ref: '#/components/parameters/Subscriber'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/EndBodyV1'}}}
      responses:
        '204':
          description: The address is withheld for the pool's `decline_seconds`.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/allocations/{subscriber}/renew:
    post:
      operationId: renew
      tags: [allocations]
      summary: Renew a subscriber's leases
      description: The route covers every DUID and generation. `POST /renew` renews a single lease.
      parameters:
        - $ref: '#/components/parameters/Subscriber'
        - $ref: '#/components/parameters/PoolFilter'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: '#/components/schemas/RenewBodyV1'}}}
      responses:
        '200':
          description: The renewed allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocationV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/explain:
    get:
      operationId: explain
      tags: [allocations]
      summary: Explain the state of an address or subscriber
      description: >-
        Reports why an address is in its current state, or which addresses a subscriber can reclaim. With
        `subscriber_id` and `pool_id`, the leader performs a dry run of an allocation.
      parameters:
        - $ref: '#/components/parameters/SubscriberQuery'
        - name: ip
          in: query
          schema: {type: string}
          description: Address to explain. In a dry run, the requested address.
        - $ref: '#/components/parameters/Space'
        - name: pool_id
          in: query
          schema: {type: string}
          description: With `subscriber_id`, the pool or pool group for a dry run.
        - {name: mac, in: query, schema: {type: string}, description: MAC address for the dry run.}
        - {name: duid, in: query, schema: {type: string}, description: 'DUID for the dry run, in hexadecimal.'}
        - {name: iaid, in: query, schema: {type: integer}, description: Identity association id for the dry run.}
        - name: prefix
          in: query
          schema: {type: integer}
          description: In a dry run on a pool group, prefer pools with this prefix length.
      responses:
        '200':
          description: The addresses, their states and any dry-run results.
          content: {application/json: {schema: {$ref: '#/components/schemas/ExplainResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          $ref: '#/components/responses/Error'
          description: >-
            The node cannot serve the request now; retry later (OVERLOADED, NODE_STARTING, OWNER_UNREACHABLE).
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/search:
    get:
      operationId: search
      tags: [allocations]
      summary: Find subscribers, addresses, BNGs, pools, pool groups and ISPs
      parameters:
        - name: q
          in: query
          required: true
          schema: {type: string}
          description: >-
            A user name or customer name, or at least three characters from the beginning of a word in it; a whole MAC
            address, DUID, circuit id or remote id; an address or a prefix; or a BNG, pool, pool group or ISP. At most 512 bytes.
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The matches in this node's replicas, which may be none.
          content: {application/json: {schema: {$ref: '#/components/schemas/SearchResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/bngs:
    get:
      operationId: listBngs
      tags: [allocations]
      summary: List the BNGs that have sessions
      parameters:
        - name: name_or_address
          in: query
          schema: {type: string}
          description: Only the BNGs with this NAS-Identifier, NAS address or source address, and with their pools.
        - {name: page_size, in: query, schema: {type: integer}, description: 'Page size from 1 to 1000, in name order. Without it, silent BNGs come first.'}
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The BNGs in this node's replicas. At most 1000, or 20 with `name_or_address`.
          content: {application/json: {schema: {$ref: '#/components/schemas/ListBngsResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/radius/report:
    get:
      operationId: getRadiusReport
      tags: [allocations]
      summary: Report on the RADIUS traffic of all nodes
      description: Says whether it is safe to cut over from shadow mode. A limited credential is refused.
      parameters:
        - name: since
          in: query
          schema: {type: string, default: 1h}
          description: The length of the period, which ends now, such as `30m`. At most `30d`.
      responses:
        '200':
          description: The report. Each list has at most 4096 entries. A count is an estimate, but 0 only if nothing happened.
          content: {application/json: {schema: {$ref: '#/components/schemas/RadiusReport'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/refusals:
    get:
      operationId: listRefusals
      tags: [allocations]
      summary: List refused logins and allocations
      parameters:
        - name: subscriber
          in: query
          schema: {type: string, maxLength: 256}
          description: Only this subscriber id, user name, MAC address or circuit id.
        - {name: pool, in: query, schema: {type: string}, description: Only this pool or pool group.}
        - {name: bng, in: query, schema: {type: string, maxLength: 256}, description: Only the BNG with this name or address.}
        - name: since
          in: query
          schema: {type: string}
          description: The length of the period, which ends now, such as `12h`. At most `30d`. By default, all that the nodes keep.
        - {name: limit, in: query, schema: {type: integer, maximum: 1000, default: 100}, description: The maximum number of entries.}
      responses:
        '200':
          description: The entries of all reachable nodes, newest first.
          content: {application/json: {schema: {$ref: '#/components/schemas/ListRefusalsResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/events:
    get:
      operationId: listEvents
      tags: [allocations]
      summary: List recent events of nodes, leaders, pools and BNGs
      parameters:
        - {name: kind, in: query, schema: {type: string}, description: 'Only these kinds, separated by commas, in either case.'}
        - {name: pool, in: query, schema: {type: string}, description: Only this pool or pool group.}
        - {name: bng, in: query, schema: {type: string, maxLength: 256}, description: Only the BNG with this name or address.}
        - name: since
          in: query
          schema: {type: string}
          description: The length of the period, which ends now, such as `12h`. At most `30d`. By default, all that the nodes keep.
        - {name: limit, in: query, schema: {type: integer, maximum: 1000, default: 100}, description: The maximum number of entries.}
      responses:
        '200':
          description: The entries of all reachable nodes, newest first.
          content: {application/json: {schema: {$ref: '#/components/schemas/ListEventsResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/gateways/{gateway}/release:
    post:
      operationId: releaseGateway
      tags: [allocations]
      summary: Release all allocations made through a BNG
      parameters:
        - name: gateway
          in: path
          required: true
          schema: {type: string}
          description: BNG id. Encode `/` as `%2F`; colons need no encoding.
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseGatewayBody'}}}
      responses:
        '200':
          description: The number of released allocations, in total and per pool.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseGatewayResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_SEALED, REQUEST_ID_REUSED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/history/{ip}:
    get:
      operationId: whoHad
      tags: [allocations]
      summary: Get the allocation and reservation history of an address
      description: >-
        The address may have a port or be defanged, as in `203.0.113[.]7:51234`. Besides RFC 3339, the route reads other
        ISO 8601 forms, mail, web log and syslog dates, and Unix seconds or milliseconds. A time with several readings is
        refused with 400, and the message ends with `It can mean A or B.` An unknown parameter, a repeated or empty
        time, and `at` together with `from` or `to` are refused too.
      parameters:
        - $ref: '#/components/parameters/Ip'
        - name: at
          in: query
          schema: {type: string, format: date-time}
          description: Return the entries that cover this instant.
        - {name: from, in: query, schema: {type: string, format: date-time}, description: Start of the time range.}
        - name: to
          in: query
          schema: {type: string, format: date-time}
          description: End of the time range, exclusive.
        - name: zone
          in: query
          schema: {type: string}
          description: The zone of a time that names none, such as `Europe/Berlin`, `UTC` or `+01:00`.
        - $ref: '#/components/parameters/Space'
        - {name: format, in: query, schema: {type: string, enum: [json, csv]}, description: Response format.}
        - name: reservations
          in: query
          schema: {type: boolean}
          description: With `format=csv`, list reservations instead of allocations.
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: >-
            Allocations and reservations in separate lists, each ordered by start time. CSV has a header row, and
            response headers state its limits; see docs/daily/abuse-report.md.
          headers:
            X-Nexus-Known-From: {schema: {type: string, format: date-time}, description: CSV only. As `known_from`.}
            X-Nexus-Time-Warnings: {schema: {type: string}, description: CSV only. The sentences of `time_warnings`.}
            X-Nexus-Reported-Entries: {schema: {type: integer}, description: CSV only. The number of `reported` entries.}
            X-Nexus-Truncated: {schema: {type: boolean}, description: CSV only. As `truncated`.}
          content:
            application/json: {schema: {$ref: '#/components/schemas/WhoHad'}}
            text/csv: {schema: {type: string}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/offers:
    post:
      operationId: offer
      tags: [allocations]
      summary: Offer an address
      description: The offer expires unless it is confirmed.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/AllocateBodyV1'}}}
      responses:
        '200':
          description: The subscriber's existing offer or allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocationV1'}}}
        '201':
          description: The address was offered.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocationV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409': {$ref: '#/components/responses/AllocationRejected'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/allocations:
    get:
      operationId: listAllocationsOfPool
      tags: [allocations]
      summary: List the allocations of a pool
      description: An allocation must match every filter.
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/GatewayFilter'
        - $ref: '#/components/parameters/CircuitFilter'
        - $ref: '#/components/parameters/PrefixFilter'
        - $ref: '#/components/parameters/SuspectFilter'
        - $ref: '#/components/parameters/Within'
        - $ref: '#/components/parameters/PageSize'
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/ListFormat'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The matching allocations. A JSON page can be short even if another page follows.
          content:
            application/json: {schema: {$ref: '#/components/schemas/AllocationPage'}}
            application/x-ndjson: {schema: {type: string}}
            text/csv: {schema: {type: string}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools:
    get:
      operationId: listPools
      tags: [pools]
      summary: List pools
      parameters:
        - {name: space, in: query, schema: {type: string}, description: Return only pools in this address space.}
        - $ref: '#/components/parameters/OptionalPageSize'
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The pools.
          content: {application/json: {schema: {$ref: '#/components/schemas/PoolList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    post:
      operationId: createPool
      tags: [pools]
      summary: Create a pool
      description: Repeating the request with the same body returns the existing pool.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/PoolBody'}}}
      responses:
        '200':
          description: An identical pool already exists.
          content: {application/json: {schema: {$ref: '#/components/schemas/PoolV1'}}}
        '201':
          description: The pool was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/PoolV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_EXISTS, POOL_OVERLAPS, REQUEST_ID_REUSED, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}:
    get:
      operationId: getPool
      tags: [pools]
      summary: Get a pool
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The pool.
          content: {application/json: {schema: {$ref: '#/components/schemas/PoolV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/LeaderReadFailed'}
        '503': {$ref: '#/components/responses/LeaderReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    patch:
      operationId: updatePool
      tags: [pools]
      summary: Update a pool
      description: Only the fields in the body change.
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/Force'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/PoolChange'}}}
      responses:
        '200':
          description: The updated pool.
          content: {application/json: {schema: {$ref: '#/components/schemas/PoolV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: >-
            The request conflicts with the current state (ADDRESS_TAKEN, POOL_OVERLAPS, REQUEST_ID_REUSED,
            ADDRESS_RESERVED, POOL_CHANGED, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: deletePool
      tags: [pools]
      summary: Delete an unused pool
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Force'
        - $ref: '#/components/parameters/RetryAge'
      responses:
        '204':
          description: The pool was deleted.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_IN_USE, REQUEST_ID_REUSED, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/usage:
    get:
      operationId: getUsage
      tags: [pools]
      summary: Get the utilization history and forecasts of a pool or pool group
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The utilization, as this node has recorded it.
          content: {application/json: {schema: {$ref: '#/components/schemas/Usage'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/map:
    get:
      operationId: getAddressMap
      tags: [pools]
      summary: Map the address space of a pool or pool group
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/PrefixFilter'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The counts of each part of each pool.
          content: {application/json: {schema: {$ref: '#/components/schemas/AddressMap'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/reservations:
    get:
      operationId: listReservations
      tags: [pools]
      summary: List the reservations of a pool
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/PrefixFilter'
        - $ref: '#/components/parameters/PageSize'
          description: Page size from 1 to 1000. Without it, the response has all reservations.
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The reservations.
          content: {application/json: {schema: {$ref: '#/components/schemas/ListReservationsResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    post:
      operationId: reserve
      tags: [pools]
      summary: Reserve an address for a subscriber, DUID or MAC address
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ReservationBody'}}}
      responses:
        '200':
          description: The reservation already exists.
          content: {application/json: {schema: {$ref: '#/components/schemas/Reservation'}}}
        '201':
          description: The reservation was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/Reservation'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: >-
            The request conflicts with the current state (ADDRESS_TAKEN, NOT_ALLOCATABLE, POOL_SEALED,
            REQUEST_ID_REUSED, ADDRESS_RESERVED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/reservations/{ip}:
    delete:
      operationId: unreserve
      tags: [pools]
      summary: Delete a reservation
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/Ip'
        - name: if_managed_by_file
          in: query
          schema: {type: boolean}
          description: Changes nothing unless the reservation has managed_by_file. Needs feature level 6.
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/RetryAge'
      responses:
        '204':
          description: The address is no longer reserved, unless if_managed_by_file has kept the reservation.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_SEALED, REQUEST_ID_REUSED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/blocks:
    get:
      operationId: listBlocks
      tags: [pools]
      summary: List the blocks that are bound to BNGs or were released in the last hour
      parameters:
        - {name: gateway, in: query, schema: {type: string}, description: Only the blocks of this BNG.}
        - {name: pool_id, in: query, schema: {type: string}, description: Only this pool.}
        - {name: space, in: query, schema: {type: string}, description: Only this address space.}
        - name: format
          in: query
          schema: {type: string, enum: [json, text]}
          description: >-
            `text` needs `gateway`, and returns up to 100,000 prefixes that the BNG may announce, one per line. They lie in one
            address space, by default `default`, and come from replicas that are at most 60 s stale.
        - $ref: '#/components/parameters/PageSize'
          description: Page size from 1 to 10000; by default 1000.
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The blocks.
          content:
            application/json: {schema: {$ref: '#/components/schemas/ListBlocksResponse'}}
            text/plain: {schema: {type: string}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/blocks:
    post:
      operationId: bindBlock
      tags: [pools]
      summary: Bind a block to a BNG
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/BindBlockBody'}}}
      responses:
        '200':
          description: The block was bound to this BNG already.
          content: {application/json: {schema: {$ref: '#/components/schemas/BindBlockResponse'}}}
        '201':
          description: The block is now bound.
          content: {application/json: {schema: {$ref: '#/components/schemas/BindBlockResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (ADDRESS_TAKEN, POOL_SEALED, REQUEST_ID_REUSED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/blocks/release:
    post:
      operationId: releaseBlocks
      tags: [pools]
      summary: Release up to 4,096 blocks
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseBlocksBody'}}}
      responses:
        '200':
          description: The number of released blocks. No BNG gets them for an hour.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseBlocksResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_SEALED, REQUEST_ID_REUSED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/pools/{id}/repair:
    post:
      operationId: repairPool
      tags: [pools]
      summary: Make a pool learn or resume, or release its suspect or declined addresses
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/RepairPoolBody'}}}
      responses:
        '200':
          description: The pool has applied the action.
          content: {application/json: {schema: {$ref: '#/components/schemas/RepairPoolResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_SEALED, REQUEST_ID_REUSED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: List pool groups
      parameters:
        - $ref: '#/components/parameters/OptionalPageSize'
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The pool groups in this node's replica, ordered by id.
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    post:
      operationId: createGroup
      tags: [groups]
      summary: Create a pool group
      description: When one pool of the group is full, Nexus allocates from the next.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/GroupBody'}}}
      responses:
        '200':
          description: An identical pool group already exists.
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupV1'}}}
        '201':
          description: The pool group was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: >-
            The request conflicts with the current state (POOL_EXHAUSTED, POOL_EXISTS, POOL_SEALED, REQUEST_ID_REUSED).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/groups/{id}:
    get:
      operationId: getGroup
      tags: [groups]
      summary: Get a pool group
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The pool group.
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/LeaderReadFailed'}
        '503': {$ref: '#/components/responses/LeaderReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    put:
      operationId: updateGroup
      tags: [groups]
      summary: Replace the pool list of an existing pool group
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfRevision'
        - $ref: '#/components/parameters/Force'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/GroupChange'}}}
      responses:
        '200':
          description: The updated pool group.
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_SEALED, REQUEST_ID_REUSED, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: deleteGroup
      tags: [groups]
      summary: Delete a pool group
      description: No ISP may refer to the group. Existing allocations are not affected.
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Force'
        - $ref: '#/components/parameters/RetryAge'
      responses:
        '204':
          description: The pool group was deleted.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (POOL_IN_USE, REQUEST_ID_REUSED, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/isps:
    get:
      operationId: listIsps
      tags: [isps]
      summary: List ISP configurations
      parameters:
        - $ref: '#/components/parameters/OptionalPageSize'
        - $ref: '#/components/parameters/PageToken'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The configurations in this node's replica, ordered by id.
          content: {application/json: {schema: {$ref: '#/components/schemas/IspList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/isps/{id}:
    get:
      operationId: getIsp
      tags: [isps]
      summary: Get an ISP configuration
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The configuration.
          content: {application/json: {schema: {$ref: '#/components/schemas/FoundIsp'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/LeaderReadFailed'}
        '503': {$ref: '#/components/responses/LeaderReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    put:
      operationId: putIsp
      tags: [isps]
      summary: Create or replace an ISP configuration
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfRevision'
        - $ref: '#/components/parameters/IfNoneMatch'
        - $ref: '#/components/parameters/Force'
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/IspBody'}}}
      responses:
        '200':
          description: The configuration was replaced.
          content: {application/json: {schema: {$ref: '#/components/schemas/IspV1'}}}
        '201':
          description: The configuration was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/IspV1'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409':
          $ref: '#/components/responses/Error'
          description: >-
            The request conflicts with the current state (POOL_EXHAUSTED, POOL_SEALED, REQUEST_ID_REUSED, REALM_TAKEN, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: deleteIsp
      tags: [isps]
      summary: Delete an ISP configuration
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfRevision'
        - $ref: '#/components/parameters/RequestId'
        - $ref: '#/components/parameters/Force'
        - $ref: '#/components/parameters/RetryAge'
      responses:
        '204':
          description: The configuration was deleted or did not exist.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '409':
          $ref: '#/components/responses/Error'
          description: The request conflicts with the current state (REQUEST_ID_REUSED, UNSAFE_CHANGE).
        '410': {$ref: '#/components/responses/RetryExpired'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/conflicts:
    get:
      operationId: listConflicts
      tags: [records]
      summary: List record writes that lost to a concurrent write
      parameters:
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: The conflicts, newest first.
          content: {application/json: {schema: {$ref: '#/components/schemas/ConflictList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}

  /api/v1/devices:
    get:
      operationId: listDeviceRecord
      tags: [records]
      summary: List device records
      parameters:
        - $ref: '#/components/parameters/IdPrefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: The records, ordered by id.
          content: {application/json: {schema: {$ref: '#/components/schemas/DeviceRecordList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}

  /api/v1/devices/{id}:
    get:
      operationId: getDeviceRecord
      tags: [records]
      summary: Get a device record
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/AtLeast'
      responses:
        '200':
          description: The record in this node's replica. The ETag header carries its version.
          content: {application/json: {schema: {$ref: '#/components/schemas/DeviceRecord'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          $ref: '#/components/responses/Error'
          description: The node cannot serve the request now; retry later (OVERLOADED, NODE_STARTING, STALE_READ).
    put:
      operationId: putDeviceRecord
      tags: [records]
      summary: Create or replace a device record
      description: Any node accepts the write, even without a quorum.
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfVersion'
        - $ref: '#/components/parameters/IfNoneMatch'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/DeviceRecordBody'}}}
      responses:
        '200':
          description: The record was replaced.
          content: {application/json: {schema: {$ref: '#/components/schemas/DeviceRecord'}}}
        '201':
          description: The record was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/DeviceRecord'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: deleteDeviceRecord
      tags: [records]
      summary: Delete a device record
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfVersion'
      responses:
        '204':
          description: The record was deleted. The ETag header carries the version of the deletion.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/sessions:
    get:
      operationId: listSessionRecord
      tags: [records]
      summary: List session records
      parameters:
        - $ref: '#/components/parameters/IdPrefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: The records, ordered by id.
          content: {application/json: {schema: {$ref: '#/components/schemas/SessionRecordList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}

  /api/v1/subscribers:
    get:
      operationId: listSubscriberRecord
      tags: [records]
      summary: List subscriber records
      parameters:
        - $ref: '#/components/parameters/IdPrefix'
        - $ref: '#/components/parameters/After'
        - $ref: '#/components/parameters/Limit'
      responses:
        '200':
          description: The records, ordered by id.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubscriberRecordList'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}

  /api/v1/subscribers/{id}:
    get:
      operationId: getSubscriberRecord
      tags: [records]
      summary: Get a subscriber record
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/AtLeast'
      responses:
        '200':
          description: The record in this node's replica. The ETag header carries its version.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubscriberRecord'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          $ref: '#/components/responses/Error'
          description: The node cannot serve the request now; retry later (OVERLOADED, NODE_STARTING, STALE_READ).
    put:
      operationId: putSubscriberRecord
      tags: [records]
      summary: Create or replace a subscriber record
      description: Any node accepts the write, even without a quorum.
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfVersion'
        - $ref: '#/components/parameters/IfNoneMatch'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SubscriberRecordBody'}}}
      responses:
        '200':
          description: The record was replaced.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubscriberRecord'}}}
        '201':
          description: The record was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubscriberRecord'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: deleteSubscriberRecord
      tags: [records]
      summary: Delete a subscriber record
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfVersion'
      responses:
        '204':
          description: The record was deleted. The ETag header carries the version of the deletion.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/subscribers/{id}/session:
    get:
      operationId: getSessionRecord
      tags: [records]
      summary: Get a session record
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/AtLeast'
      responses:
        '200':
          description: The record in this node's replica. The ETag header carries its version.
          content: {application/json: {schema: {$ref: '#/components/schemas/SessionRecord'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          $ref: '#/components/responses/Error'
          description: The node cannot serve the request now; retry later (OVERLOADED, NODE_STARTING, STALE_READ).
    put:
      operationId: putSessionRecord
      tags: [records]
      summary: Create or replace a session record
      description: Any node accepts the write, even without a quorum.
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfVersion'
        - $ref: '#/components/parameters/IfNoneMatch'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SessionRecordBody'}}}
      responses:
        '200':
          description: The record was replaced.
          content: {application/json: {schema: {$ref: '#/components/schemas/SessionRecord'}}}
        '201':
          description: The record was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/SessionRecord'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}
    delete:
      operationId: deleteSessionRecord
      tags: [records]
      summary: Delete a session record
      parameters:
        - $ref: '#/components/parameters/Id'
        - $ref: '#/components/parameters/IfVersion'
      responses:
        '204':
          description: The record was deleted. The ETag header carries the version of the deletion.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/RecordNotFound'}
        '412': {$ref: '#/components/responses/PreconditionFailed'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/radius/access:
    post:
      operationId: radiusAccess
      tags: [radius]
      summary: Allocate addresses for an Access-Accept
      parameters:
        - $ref: '#/components/parameters/RadiusSubscriber'
        - $ref: '#/components/parameters/RadiusGateway'
        - $ref: '#/components/parameters/RadiusSource'
        - name: pool_id
          in: query
          schema: {type: string}
          description: Comma-separated pools and pool groups. Defaults to those of the realm's ISP.
        - name: space
          in: query
          schema: {type: string}
          description: Address space of static addresses. Defaults to that of the pools.
        - name: unmanaged
          in: query
          schema: {type: string, enum: [accept, reject]}
          description: Result for a user without pools. Defaults to `reject`.
        - name: class
          in: query
          schema: {type: boolean}
          description: Add a Class attribute to the reply. Defaults to true.
        - name: addresses
          in: query
          schema: {type: string, enum: [all, static]}
          description: With `static`, the login gets no address from a pool. Defaults to `all`.
        - name: reauthenticates
          in: query
          schema: {type: string, enum: [auto, "true", "false"]}
          description: >-
            Whether the BNG authenticates running sessions again. With this parameter, a learning pool refuses a new login with
            status 409, and any pool refuses a running session with 503.
        - name: netmask
          in: query
          schema: {type: string, enum: [auto, subnet, route]}
          description: Whether Framed-IP-Netmask routes a block. With `auto`, the default, only a mask longer than /24 does.
        - name: interim_interval
          in: query
          schema: {type: string}
          description: The reply's Acct-Interim-Interval, as `auto`, `none`, or seconds from 1 to 86400. Defaults to `auto`.
        - name: second_line
          in: query
          schema: {type: string, enum: [allow, reject]}
          description: Overrides the ISP's `second_line` policy.
        - name: partial_login
          in: query
          schema: {type: string, enum: [reject, admit]}
          description: Overrides the ISP's `partial_login` policy.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: {}
              description: RADIUS attributes by name. Each is a value or an object with a `value` list.
      responses:
        '200':
          description: >-
            The reply attributes, under `reply:` and their names. With the header X-FreeRADIUS-Section, Acct-Interim-Interval
            and Session-Timeout each come as three entries, which together keep the shorter of two values.
          content:
            application/json:
              schema:
                type: object
                additionalProperties:
                  type: object
                  required: [value, op, do_xlat]
                  properties:
                    value: {type: array, items: {type: string}}
                    op: {type: string, enum: [':=', '+=', '=', '<=', '-=']}
                    do_xlat: {type: boolean}
        '204':
          description: The user has no pools and `unmanaged=accept` is set, so Nexus adds no attributes.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409': {$ref: '#/components/responses/AllocationRejected'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/radius/accounting:
    post:
      operationId: radiusAccounting
      tags: [radius]
      summary: Process an Accounting-Request
      description: >-
        Nexus keeps or releases the addresses according to Acct-Status-Type. A request with the header
        X-FreeRADIUS-Section gets 503 instead of 401, 403 or 429, so that FreeRADIUS does not acknowledge it.
        An Interim-Update of a known session and an accounting packet outside all pools get 204 even without a quorum.
      parameters:
        - $ref: '#/components/parameters/RadiusSubscriber'
        - $ref: '#/components/parameters/RadiusGateway'
        - $ref: '#/components/parameters/RadiusSource'
        - name: space
          in: query
          schema: {type: string}
          description: Address space of the packet's addresses. Defaults to `default`.
        - name: server
          in: query
          schema: {type: string}
          description: >-
            Name of the RADIUS server, which tells servers behind one load balancer apart: up to 48 letters, digits or
            characters of `_.:-`. Defaults to the address of the HTTP client.
        - name: late
          in: query
          schema: {type: string, enum: [wait, fail]}
          description: With `fail`, an accounting packet that still needs its commit after 0.7 seconds fails. Defaults to `wait`.
        - name: accounting_on
          in: query
          schema: {type: string, enum: [apply, ignore]}
          description: With `ignore`, Accounting-On and Accounting-Off end no lease. Defaults to `apply`.
        - name: received_at
          in: query
          schema: {type: integer}
          description: >-
            Time at which the RADIUS server received the packet, in Unix seconds. Defaults to now, and is ignored if it is
            ahead of the lease clock or over two minutes old.
        - name: event_at
          in: query
          schema: {type: integer}
          description: Event-Timestamp in Unix seconds. Defaults to the attribute in the body.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: {}
              description: RADIUS attributes by name. Each is a value or an object with a `value` list.
      responses:
        '204':
          description: The request was processed.
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409': {$ref: '#/components/responses/AllocationRejected'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /allocate:
    post:
      operationId: shortAllocate
      tags: [short routes]
      summary: Allocate an address
      description: Equivalent to the gRPC call AllocationService.Allocate.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/AllocateBody'}}}
      responses:
        '200':
          description: The new or existing allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocateResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409': {$ref: '#/components/responses/AllocationRejected'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /confirm:
    post:
      operationId: shortConfirm
      tags: [short routes]
      summary: Confirm an offer
      description: Equivalent to the gRPC call AllocationService.Confirm.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ConfirmBody'}}}
      responses:
        '200':
          description: The confirmed allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/RenewResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /decline:
    post:
      operationId: shortDecline
      tags: [short routes]
      summary: Decline an address that is in use elsewhere
      description: Equivalent to the gRPC call AllocationService.Decline.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/EndBody'}}}
      responses:
        '200':
          description: The declined allocations.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /lookup:
    get:
      operationId: shortLookup
      tags: [short routes]
      summary: Look up allocations by subscriber or address
      description: Equivalent to the lookups of the gRPC LookupService.
      parameters:
        - $ref: '#/components/parameters/SubscriberQuery'
        - name: ip
          in: query
          schema: {type: string}
          description: Address to look up. Set either `subscriber_id` or `ip`.
        - $ref: '#/components/parameters/PoolFilter'
        - $ref: '#/components/parameters/Space'
        - $ref: '#/components/parameters/Token'
        - $ref: '#/components/parameters/MaxStaleness'
        - $ref: '#/components/parameters/FromLeader'
        - $ref: '#/components/parameters/TokenHeader'
      responses:
        '200':
          description: The result. `found` is false if nothing matches.
          content: {application/json: {schema: {$ref: '#/components/schemas/LookupResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/WriteLost'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /offer:
    post:
      operationId: shortOffer
      tags: [short routes]
      summary: Offer an address
      description: Equivalent to the gRPC call AllocationService.Offer.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/AllocateBody'}}}
      responses:
        '200':
          description: The new offer, or the existing offer or allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/AllocateResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/PoolNotFound'}
        '409': {$ref: '#/components/responses/AllocationRejected'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /release:
    post:
      operationId: shortRelease
      tags: [short routes]
      summary: Release an allocation
      description: Equivalent to the gRPC call AllocationService.Release.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/EndBody'}}}
      responses:
        '200':
          description: The released allocations.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReleaseResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /renew:
    post:
      operationId: shortRenew
      tags: [short routes]
      summary: Renew a lease
      description: Equivalent to the gRPC call AllocationService.Renew.
      parameters:
        - $ref: '#/components/parameters/RetryAge'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/RenewBody'}}}
      responses:
        '200':
          description: The renewed allocation.
          content: {application/json: {schema: {$ref: '#/components/schemas/RenewResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404': {$ref: '#/components/responses/AllocationNotFound'}
        '409': {$ref: '#/components/responses/AllocationConflict'}
        '410': {$ref: '#/components/responses/RetryExpired'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /sync:
    post:
      operationId: syncGateway
      tags: [short routes]
      summary: Keep a BNG's leases, and compare them with its session table
      description: Equivalent to the gRPC call SyncService.SyncGateway.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/SyncGatewayBody'}}}
      responses:
        '200':
          description: The sessions to end, and what the BNG should send next.
          content: {application/json: {schema: {$ref: '#/components/schemas/SyncGatewayResponse'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '500': {$ref: '#/components/responses/InternalError'}
        '503': {$ref: '#/components/responses/WriteUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/alerts:
    get:
      operationId: listAlerts
      tags: [operations]
      summary: List what needs an operator's action now
      description: Needs no quorum. A limited credential learns of its own pools and of itself.
      responses:
        '200':
          description: The alerts, worst first. Address conflicts and BNGs may be five seconds old.
          content: {application/json: {schema: {$ref: '#/components/schemas/ListAlertsResponse'}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/ReadUnavailable'}
        '504': {$ref: '#/components/responses/Timeout'}

  /api/v1/activity:
    get:
      operationId: activity
      tags: [operations]
      summary: Get allocation activity for the last 15 minutes
      responses:
        '200':
          description: >-
            Cluster-wide allocation rates and this node's request rates and latencies, oldest slot first. A limited
            credential gets empty series and its own pools.
          content:
            application/json:
              schema:
                type: object
                required: [slot_seconds, begun_per_second, answered_per_second, answer_p50_ms, answer_p99_ms, pools]
                properties:
                  slot_seconds: {type: integer, description: The time that each value of a series covers.}
                  begun_per_second: {type: array, items: {type: number}, description: New allocations in the cluster.}
                  answered_per_second: {type: array, items: {type: number}, description: Allocate responses of this node.}
                  answer_p50_ms: {type: array, items: {type: number}, description: Median allocate latency.}
                  answer_p99_ms: {type: array, items: {type: number}, description: 99th percentile of that latency.}
                  pools:
                    type: array
                    items:
                      type: object
                      required: [id, begun_per_second]
                      properties:
                        id: {type: string}
                        begun_per_second: {type: number}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /api/v1/whoami:
    get:
      operationId: whoami
      tags: [operations]
      summary: Get the caller's identity and permissions
      responses:
        '200':
          description: The credential that authenticated the request. An anonymous caller has all permissions.
          content:
            application/json:
              schema:
                type: object
                required: [authenticated, permissions]
                properties:
                  authenticated: {type: boolean}
                  name: {type: string}
                  kind: {type: string, enum: [api_key, signing_key, certificate, network]}
                  role: {type: string, enum: [monitor, reader, bng, provisioner, admin]}
                  gateway_id: {type: string, description: Present only for a credential that is bound to one BNG.}
                  scope:
                    type: object
                    description: Present only for a limited credential.
                    required: [pools, spaces, isps]
                    properties:
                      pools: {type: array, items: {type: string}}
                      spaces: {type: array, items: {type: string}}
                      isps: {type: array, items: {type: string}}
                  permissions:
                    type: array
                    items: {type: string, enum: [monitor, read, history, allocate, provision, administer]}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /api/v1/keys:
    get:
      operationId: keys
      tags: [operations]
      summary: Read a key or list the keys under a prefix
      parameters:
        - {name: key, in: query, schema: {type: string}, description: Key to read. Set either `key` or `prefix`.}
        - name: prefix
          in: query
          schema: {type: string}
          description: List the keys under this path. Set either `key` or `prefix`.
        - $ref: '#/components/parameters/PageSize'
        - $ref: '#/components/parameters/PageToken'
      responses:
        '200':
          description: The value or the entries.
          content: {application/json: {schema: {$ref: '#/components/schemas/Keys'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '404':
          description: This node's replica does not contain the key.
          content: {application/json: {schema: {$ref: '#/components/schemas/Keys'}}}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}

  /api/v1/nodes:
    get:
      operationId: listNodes
      tags: [operations]
      summary: List nodes
      responses:
        '200':
          description: The cluster members.
          content: {application/json: {schema: {$ref: '#/components/schemas/NodeList'}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /api/v1/verify:
    post:
      operationId: startVerify
      tags: [operations]
      summary: Start a verification
      description: Audits and compares all replicas on all nodes, like `nexus verify`.
      requestBody:
        required: false
        content: {application/json: {schema: {$ref: '#/components/schemas/VerifyBody'}}}
      responses:
        '202':
          description: The verification runs in the background. Poll this node with GET for the result.
          content: {application/json: {schema: {$ref: '#/components/schemas/Verification'}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '413': {$ref: '#/components/responses/TooLarge'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503': {$ref: '#/components/responses/NodeUnavailable'}
    get:
      operationId: verification
      tags: [operations]
      summary: Get the latest verification started on this node
      responses:
        '200':
          description: The progress or the final report.
          content: {application/json: {schema: {$ref: '#/components/schemas/Verification'}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /api/v1/watch:
    get:
      operationId: watch
      tags: [operations]
      summary: Stream changes as server-sent events
      description: A client can resume the stream on any node.
      parameters:
        - name: pool
          in: query
          schema: {type: string}
          description: Watch the allocations and configuration of a pool. Repeatable.
        - name: subscriber
          in: query
          schema: {type: string}
          description: Watch the allocations of a subscriber. Repeatable.
        - {name: prefix, in: query, schema: {type: string}, description: Watch a path of the key space. Repeatable.}
        - {name: gateway_id, in: query, schema: {type: string}, description: Limit the allocations to those of this BNG.}
        - {name: since, in: query, schema: {type: string}, description: Resume after this token.}
        - {name: snapshot, in: query, schema: {type: boolean}, description: Set to false to skip the initial snapshot.}
        - name: Last-Event-ID
          in: header
          schema: {type: string}
          description: Alternative to `since`. Browsers send it when they reconnect.
      responses:
        '200':
          description: A stream of entry, snapshot-end, put, delete, threshold, resync and end events.
          content: {text/event-stream: {schema: {type: string}}}
        '400': {$ref: '#/components/responses/InvalidRequest'}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}
        '503':
          $ref: '#/components/responses/Error'
          description: The node cannot serve the request now; retry later (OVERLOADED, NODE_STARTING, NODE_STOPPING).

  /cluster/status:
    get:
      operationId: clusterStatus
      tags: [operations]
      summary: Get this node's view of the cluster
      responses:
        '200':
          description: The status of the nodes and segments.
          content: {application/json: {schema: {$ref: '#/components/schemas/StatusResponse'}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /hashring:
    get:
      operationId: hashring
      tags: [operations]
      summary: Get the segment placement
      responses:
        '200':
          description: The hash ring.
          content: {application/json: {schema: {$ref: '#/components/schemas/HashringResponse'}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /health:
    get:
      operationId: health
      security: []
      tags: [operations]
      summary: Check liveness
      description: Reports whether the process serves lookups. The result does not depend on a quorum.
      responses:
        '200':
          description: The node serves lookups.
          content: {text/plain: {schema: {type: string}}}
        '503':
          description: The node is starting.
          content: {text/plain: {schema: {type: string}}}

  /metrics:
    get:
      operationId: metrics
      tags: [operations]
      summary: Get Prometheus metrics
      responses:
        '200':
          description: Metrics in the Prometheus text format 0.0.4.
          content: {text/plain: {schema: {type: string}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /openapi.json:
    get:
      operationId: openapi
      tags: [operations]
      summary: Get this document
      responses:
        '200':
          description: The OpenAPI 3.1 document.
          content: {application/json: {schema: {}}}
        '401': {$ref: '#/components/responses/Unauthenticated'}
        '403': {$ref: '#/components/responses/Forbidden'}
        '429': {$ref: '#/components/responses/RateLimited'}

  /ready:
    get:
      operationId: ready
      security: []
      tags: [operations]
      summary: Check readiness
      description: >-
        Reports whether the node has caught up since its start and its disk responds. A node that is cut off later stays
        ready, because it still serves lookups.
      responses:
        '200':
          description: The node is ready.
          content: {application/json: {schema: {$ref: '#/components/schemas/Readiness'}}}
        '503':
          description: The node is not ready. The body lists the reasons.
          content: {application/json: {schema: {$ref: '#/components/schemas/Readiness'}}}

  /writable:
    get:
      operationId: writable
      security: []
      tags: [operations]
      summary: Check whether the node can write
      description: The probe for a load balancer in front of writes.
      responses:
        '200':
          description: The node is ready and in contact with the leader of a segment.
          content: {application/json: {schema: {$ref: '#/components/schemas/Writability'}}}
        '503':
          description: The node cannot write. The body lists the reasons.
          content: {application/json: {schema: {$ref: '#/components/schemas/Writability'}}}

  /connected:
    get:
      operationId: connected
      security: []
      tags: [operations]
      summary: Check whether the node serves every pool that the other nodes serve
      description: The probe that lets a load balancer avoid a node which a broken link keeps from some of the leaders.
      responses:
        '200':
          description: The node can write, and no broken link keeps it from the leader of a replicated segment.
          content: {application/json: {schema: {$ref: '#/components/schemas/Connectedness'}}}
        '503':
          description: The node cannot write, or cannot serve some pools. The body lists the reasons.
          content: {application/json: {schema: {$ref: '#/components/schemas/Connectedness'}}}

  /forwarding:
    get:
      operationId: forwarding
      security: []
      tags: [operations]
      summary: Check whether the AAA servers answer the node
      description: The probe that keeps a virtual RADIUS address on a node that can forward requests.
      responses:
        '200':
          description: Each proxy entry of the RADIUS clients file has an upstream that is not silent, or the node has no such entry.
          content: {text/plain: {schema: {type: string}}}
        '503':
          description: All upstreams of an entry are silent, for logins or for accounting.
          content: {text/plain: {schema: {type: string}}}

components:
  securitySchemes:
    bearer: {type: http, scheme: bearer, description: An API key.}
    apiKey: {type: apiKey, in: header, name: X-API-Key, description: An API key.}
    clientCertificate: {type: mutualTLS, description: A certificate whose common name belongs to a credential.}
    deviceSignature:
      type: apiKey
      in: header
      name: X-Device-Signature
      description: >-
        The HMAC-SHA256 of `ID:TIMESTAMP` with a signing key, in hex. The request also needs the headers X-Device-ID and
        X-Device-Timestamp.

  parameters:
    After:
      name: after
      in: query
      schema: {type: string}
      description: Return only ids that sort after this one.
    AtLeast:
      name: at_least
      in: query
      schema: {type: string}
      description: Version from a write. The response reflects at least that write.
    CircuitFilter:
      name: circuit_id
      in: query
      schema: {type: string}
      description: Return only allocations made on this circuit.
    Force:
      name: force
      in: query
      schema: {type: boolean}
      description: Make the change even if logins then get no address, which otherwise fails with UNSAFE_CHANGE.
    FromLeader:
      name: owner
      in: query
      schema: {type: boolean}
      description: Read from the segment leaders instead of the local replica.
    GatewayFilter:
      name: gateway_id
      in: query
      schema: {type: string}
      description: Return only allocations made through this BNG.
    Id:
      name: id
      in: path
      required: true
      schema: {type: string}
      description: Identifier. Encode `/` as `%2F`; colons need no encoding.
    IdPrefix:
      name: prefix
      in: query
      schema: {type: string}
      description: Return only ids with this prefix.
    IfNoneMatch:
      name: If-None-Match
      in: header
      schema: {type: string}
      description: Set to `*` to write only if the resource does not exist.
    IfRevision:
      name: If-Match
      in: header
      schema: {type: string}
      description: Apply the change only if the revision still has this value.
    IfVersion:
      name: If-Match
      in: header
      schema: {type: string}
      description: Apply the change only if the record still has this version.
    Ip:
      name: ip
      in: path
      required: true
      schema: {type: string}
      description: Address or prefix. Encode `/` as `%2F`; colons need no encoding.
    Limit:
      name: limit
      in: query
      schema: {type: integer}
      description: Maximum number of results.
    ListFormat:
      name: format
      in: query
      schema: {type: string, enum: [json, jsonl, csv]}
      description: >-
        `jsonl` and `csv` stream all matches, one per line, and CSV starts with a header row. If the stream fails, the
        last line reports `error` and the reason. Defaults to the Accept header.
    MaxStaleness:
      name: max_staleness_ms
      in: query
      schema: {type: integer}
      description: Fail if the data may be older than this many milliseconds. A unit, as in `2s`, is also accepted.
    PageSize:
      name: page_size
      in: query
      schema: {type: integer}
      description: Page size from 1 to 1000. Defaults to 100.
    OptionalPageSize:
      name: page_size
      in: query
      schema: {type: integer}
      description: Page size from 1 to 1000, in id order. Without it, the response has the whole list.
    PageToken:
      name: page_token
      in: query
      schema: {type: string}
      description: The `next_page_token` of the previous page. Send the same filters with it.
    SuspectFilter:
      name: suspect
      in: query
      description: Lists the ended leases of the suspect addresses instead of the current leases.
      schema: {type: boolean}
    PrefixFilter:
      name: prefix
      in: query
      schema: {type: string}
      description: Return only what overlaps this address or prefix.
    PoolFilter:
      name: pool_id
      in: query
      schema: {type: string}
      description: Restrict the request to this pool.
    RadiusGateway:
      name: gateway_id
      in: query
      schema: {type: string}
      description: BNG id. Defaults to NAS-Identifier, then to the NAS address.
    RadiusSource:
      name: source
      in: query
      schema: {type: string}
      description: Source address of the RADIUS packet.
    RadiusSubscriber:
      name: subscriber_id
      in: query
      schema: {type: string}
      description: Subscriber id. Defaults to User-Name.
    RequestId:
      name: request_id
      in: query
      schema: {type: string}
      description: Idempotency key of up to 64 bytes. A retry with the same key has no further effect.
    RetryAge:
      name: X-Nexus-Retry-Age-Ms
      in: header
      schema: {type: string}
      description: On a retry, the milliseconds since the first attempt was sent.
    Space:
      name: space
      in: query
      schema: {type: string}
      description: Address space.
    Subscriber:
      name: subscriber
      in: path
      required: true
      schema: {type: string}
      description: Subscriber id. Encode `/` as `%2F`; colons need no encoding.
    SubscriberQuery:
      name: subscriber_id
      in: query
      schema: {type: string}
      description: Subscriber to look up. Set either `subscriber_id` or `ip`.
    Token:
      name: token
      in: query
      schema: {type: string}
      description: Consistency token from a write. The response reflects at least that write.
    TokenHeader:
      name: X-Nexus-Token
      in: header
      schema: {type: string}
      description: Alternative to the `token` parameter.
    Within:
      name: within
      in: query
      schema: {type: string}
      description: Return only leases that expire within this duration, such as `90s`, `1h30m`, `7d` or `PT12H`.

  responses:
    AllocationConflict:
      description: The request conflicts with the current state (POOL_SEALED, REQUEST_ID_REUSED, GENERATION_CHANGED).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    AllocationNotFound:
      description: The pool or allocation does not exist (NO_SUCH_POOL, NO_SUCH_ALLOCATION).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    AllocationRejected:
      description: >-
        Nexus cannot allocate the address (POOL_EXHAUSTED, ADDRESS_TAKEN, NOT_ALLOCATABLE, POOL_SEALED,
        REQUEST_ID_REUSED, SUBSCRIBER_LIMIT, ADDRESS_HELD, ADDRESS_QUARANTINED, ADDRESS_DECLINED, ADDRESS_RESERVED,
        POOL_DRAINING).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    Error:
      description: The request failed.
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    Forbidden:
      description: The credential's role or scope does not permit the request (PERMISSION_DENIED).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    InternalError:
      description: An internal consistency check failed (INVARIANT_BROKEN).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    InvalidRequest:
      description: The request is invalid (INVALID_FIELD).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    LeaderReadFailed:
      description: The token's write may have been lost, or an internal check failed (WRITE_LOST, INVARIANT_BROKEN).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    LeaderReadUnavailable:
      description: >-
        The read is not possible now; retry later (NO_LEADER, OVERLOADED, NODE_STARTING, OWNER_UNREACHABLE, STALE_READ,
        NODE_STOPPING, SEGMENT_RECOVERING).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    NodeUnavailable:
      description: The node cannot serve the request now; retry later (OVERLOADED, NODE_STARTING).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    PoolNotFound:
      description: The pool or pool group does not exist (NO_SUCH_POOL).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    PreconditionFailed:
      description: The If-Match or If-None-Match condition failed (VERSION_MISMATCH).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    RateLimited:
      description: The caller has exceeded its rate limit on this node (RATE_LIMITED).
      headers:
        Retry-After: {description: The seconds to wait., schema: {type: integer}}
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    ReadUnavailable:
      description: The read is not possible now; retry later (OVERLOADED, NODE_STARTING, OWNER_UNREACHABLE, STALE_READ).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    RecordNotFound:
      description: The record does not exist (NO_SUCH_RECORD).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    RetryExpired:
      description: The retry is too old to be deduplicated (RETRY_EXPIRED).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    Timeout:
      description: The request timed out, and a write may have taken effect (OUTCOME_UNKNOWN).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    TooLarge:
      description: The request body is too large (MESSAGE_TOO_LARGE).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    Unauthenticated:
      description: The credential is missing, unknown, expired or revoked (UNAUTHENTICATED).
      headers:
        WWW-Authenticate: {description: A Bearer challenge., schema: {type: string}}
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    WriteLost:
      description: The write behind the consistency token may have been lost (WRITE_LOST).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}
    WriteUnavailable:
      description: >-
        The write is not possible now; retry later (NO_LEADER, OVERLOADED, NODE_STARTING, OWNER_UNREACHABLE,
        NODE_STOPPING, SEGMENT_RECOVERING, UPGRADE_NOT_FINALIZED).
      content: {application/json: {schema: {$ref: '#/components/schemas/Error'}}}

  schemas:
    AllocateBody:
      type: object
      required: [subscriber_id, pool_id]
      properties:
        subscriber_id:
          type: string
          description: >-
            1 to 256 bytes of UTF-8 without control characters. A MAC address with colons is stored and returned in
            lower case, and all notations of a MAC address reach the same allocation: see docs/reference/identifiers.md.
        pool_id: {type: string, description: A pool or pool group.}
        ip: {type: string, description: Request exactly this address.}
        duid: {type: string, description: DHCPv6 DUID in hexadecimal.}
        iaid: {type: integer, description: DHCPv6 identity association; part of the holder's identity.}
        ttl_seconds: {type: integer, description: Lease time in seconds. 0 or absent selects the pool's default.}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: 'Default: session if a lease time applies, otherwise permanent. The lease time of the pool does not apply to a provisioner that sends no `gateway_id`.'
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        gateway_id: {type: string, description: BNG id.}
        circuit_id: {type: string, description: Circuit id.}
        synchronizes: {type: boolean, description: 'The BNG calls `POST /sync`, so the lease gets no deadline. Ignored if the lease has no `gateway_id`.'}
        mac: {type: string, description: MAC address in any common notation.}
        prefix_length: {type: integer, description: 'In a pool group, prefer pools with this prefix length.'}
        running_session:
          type: boolean
          description: >-
            For imports: a RADIUS session already uses ip. If the lease expires without a login or accounting packet, its address
            becomes suspect. Ignored without ip, in an offer and for a pool group.
        imported:
          type: boolean
          description: >-
            The request comes from an import, so it is no use by the holder; see `unused_since` of a release.
            `running_session` implies it, and it is ignored in the same cases.
        retry_age_ms: {type: integer, description: 'Ignored. Send the header `X-Nexus-Retry-Age-Ms` instead.'}

    AllocateBodyV1:
      type: object
      required: [subscriber_id, pool_id]
      properties:
        subscriber_id:
          type: string
          description: >-
            1 to 256 bytes of UTF-8 without control characters. A MAC address with colons is stored and returned in
            lower case, and all notations of a MAC address reach the same allocation: see docs/reference/identifiers.md.
        pool_id: {type: string, description: A pool or pool group.}
        ip: {type: string, description: Request exactly this address.}
        duid: {type: string, description: DHCPv6 DUID in hexadecimal.}
        iaid: {type: integer, description: DHCPv6 identity association; part of the holder's identity.}
        ttl: {type: integer, description: Lease time in seconds. 0 or absent selects the pool's default.}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: 'Default: session if a lease time applies, otherwise permanent. The lease time of the pool does not apply to a provisioner that sends no `gateway_id`.'
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        gateway_id: {type: string, description: BNG id.}
        circuit_id: {type: string, description: Circuit id.}
        synchronizes: {type: boolean, description: 'The BNG calls `POST /sync`, so the lease gets no deadline. Ignored if the lease has no `gateway_id`.'}
        mac: {type: string, description: MAC address in any common notation.}
        prefix: {type: integer, description: 'In a pool group, prefer pools with this prefix length.'}

    AllocateResponse:
      type: object
      required: [ip, prefix_length, expires_at, allocation, created, token]
      properties:
        ip: {type: string, description: 'The address, or the base address of the prefix.'}
        prefix_length: {type: integer, description: '32 for an IPv4 address, the delegated length for IPv6.'}
        expires_at: {type: integer, description: 'Unix seconds; 0: permanent, or the BNG synchronizes.'}
        allocation:
          $ref: '#/components/schemas/Allocation'
          description: 'The allocation after this write; store it, to send it as in_use after a restore.'
        created: {type: boolean, description: False if the subscriber already held the address.}
        token: {type: string, description: 'Consistency token: a read that passes it reflects this write.'}

    Allocation:
      type: object
      required: [pool_id, subscriber_id, ip, prefix_length, alloc_type, mac, duid, iaid, allocated_at, expires_at,
        last_renewed, gateway, dns, space, generation, state, gateway_id, circuit_id, stored_subscriber_id]
      properties:
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        subscriber_id: {type: string, description: The holder.}
        ip: {type: string, description: 'The address, or the base address of the prefix, without a length.'}
        prefix_length: {type: integer, description: '32 for an IPv4 address, the delegated length for IPv6.'}
        alloc_type:
          type: string
          description: Whether the allocation is a lease (session or sticky) or permanent.
          enum: [ALLOC_TYPE_UNSPECIFIED, ALLOC_TYPE_SESSION, ALLOC_TYPE_STICKY, ALLOC_TYPE_PERMANENT]
        mac: {type: string, description: 'The holder''s MAC address in lower case with colons, if known.'}
        duid: {type: string, description: 'The holder''s DHCPv6 client identifier in hex, if it has one.'}
        iaid: {type: integer, description: 'The holder''s DHCPv6 identity association, if it has one.'}
        allocated_at: {type: integer, description: Unix seconds.}
        expires_at: {type: integer, description: 'Unix seconds; 0: permanent, or the BNG synchronizes.'}
        last_renewed: {type: integer, description: Unix seconds.}
        gateway: {type: string, description: The pool's default gateway.}
        dns: {type: array, items: {type: string}, description: The pool's DNS servers.}
        space: {type: string, description: Address space (VRF) of the pool.}
        generation: {type: integer, description: Changes whenever the address gets a new holder.}
        state: {type: string, description: ACTIVE or OFFERED.}
        gateway_id: {type: string, description: 'The BNG, if known.'}
        circuit_id: {type: string, description: 'The access circuit, if known.'}
        stored_subscriber_id:
          type: string
          description: >-
            Set only if the request used another spelling of the subscriber id, which subscriber_id echoes. Lists,
            watches and the key space show the stored id.

    AllocationList:
      type: object
      required: [allocations, count]
      properties:
        allocations:
          type: array
          items: {$ref: '#/components/schemas/AllocationV1'}
          description: >-
            IPv4 before IPv6, newest first, but IAID 0 before a pool's imported IAIDs; pools of other ISPs than the
            realm's last.
        count: {type: integer, description: Number of entries in this response.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    AllocationPage:
      type: object
      required: [allocations, count, as_of, answered_by]
      properties:
        allocations:
          type: array
          items: {$ref: '#/components/schemas/AllocationV1'}
          description: May be short or empty even if more pages follow.
        count: {type: integer, description: Number of entries in this response.}
        next_page_token: {type: string, description: Absent on the last page.}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    AllocationV1:
      type: object
      required: [pool_id, subscriber_id, ip, prefix, timestamp, alloc_type, epoch, space]
      properties:
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        subscriber_id: {type: string, description: 'Spelled as in the request, if the request named a subscriber.'}
        stored_subscriber_id: {type: string, description: 'The stored spelling, if it differs from the request.'}
        ip: {type: string, description: Address without a prefix length.}
        prefix: {type: integer, description: 'Prefix length, 32 for an IPv4 address.'}
        timestamp: {type: string, format: date-time, description: When the allocation was created.}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: Whether the allocation is a lease (session or sticky) or permanent.
        epoch: {type: integer, description: Allocation generation.}
        node_id: {type: string, description: Current leader of the pool's segment.}
        state: {type: string, enum: [offered], description: Present only for an offer that is not confirmed yet.}
        ttl: {type: integer, description: Lease time in seconds.}
        expires_at:
          type: string
          format: date-time
          description: When the lease ends unless it is renewed. Absent for a permanent allocation, or if the BNG synchronizes.
        last_renewed:
          type: string
          format: date-time
          description: When the lease was last granted or renewed. Absent for a permanent allocation.
        mac: {type: string, description: 'The holder''s MAC address in lower case with colons, if known.'}
        duid: {type: string, description: DHCPv6 DUID in hexadecimal.}
        iaid: {type: integer, description: 'The holder''s DHCPv6 identity association, if it has one.'}
        gateway_id: {type: string, description: 'The BNG, if known.'}
        circuit_id: {type: string, description: 'The access circuit, if known.'}
        space: {type: string, description: Address space (VRF) of the pool.}
        gateway: {type: string, description: The pool's default gateway.}
        dns: {type: array, items: {type: string}, description: The pool's DNS servers.}

    AsOf:
      type: object
      required: [segment, incarnation, seq, staleness_ms, role, records]
      properties:
        segment: {type: integer, description: 'The segment that was read; 0 is the meta group, which holds the catalogue.'}
        incarnation: {type: integer, description: 'The segment''s epoch, which a disaster recovery raises.'}
        seq: {type: integer, description: Sequence number of the last change set that the replica has applied.}
        staleness_ms: {type: integer, description: 'Upper bound at the time the response leaves the node; -1: unknown.'}
        role:
          type: string
          description: >-
            "owner" (Raft leader), "member" (Raft follower), "follower" (read replica), or "replica" for records.
        records:
          type: string
          description: >-
            Position of the records. Records belong to no segment, so segment, incarnation and seq do not apply when
            this is set.

    BngIdentity:
      type: object
      description: How RADIUS packets identify a BNG. An empty field is unknown.
      required: [name, ipv4, ipv6, source]
      properties:
        name: {type: string, description: NAS-Identifier.}
        ipv4: {type: string, description: NAS-IP-Address.}
        ipv6: {type: string, description: NAS-IPv6-Address.}
        source: {type: string, description: The source address of the packets. It may be that of a proxy.}

    BngPool:
      type: object
      required: [pool_id, leases, conflicts, last_report_ms, requested_interval_seconds, observed_interval_seconds, kept]
      properties:
        pool_id: {type: string}
        leases: {type: integer, description: 'As in BngStatus, for this pool.'}
        conflicts: {type: integer, description: 'As in BngStatus, for this pool.'}
        last_report_ms: {type: integer, description: 'As in BngStatus, for this pool.'}
        requested_interval_seconds: {type: integer, description: 'As in BngStatus, for this pool.'}
        observed_interval_seconds: {type: integer, description: 'As in BngStatus, for this pool.'}
        kept: {type: integer, description: 'As in BngStatus, for this pool.'}

    BngStatus:
      type: object
      required:
        [identities, state, last_report_ms, requested_interval_seconds, observed_interval_seconds, interval_too_long,
         sessions, leases, conflicts, pools, paths, unmeasured_sessions, disproved_ms, sync, synchronizes, kept,
         duplicate_id_pools, pools_without_calls, reached_pools, tables]
      properties:
        tables:
          type: string
          description: The regular tables of a RADIUS BNG. ON_TIME, OVERDUE (a pool has missed three) or FAILING (none has been accepted). Empty if it sends none.
        identities: {type: array, items: {$ref: '#/components/schemas/BngIdentity'}, description: At most 8.}
        state: {type: string, description: 'REPORTING, SILENT or NO_INTERIM_UPDATES.'}
        last_report_ms: {type: integer, description: Unix milliseconds. 0 if no accounting packet has arrived.}
        requested_interval_seconds: {type: integer, description: The Acct-Interim-Interval that fits the pool's lease time.}
        observed_interval_seconds: {type: integer, description: 0 if unknown.}
        interval_too_long: {type: boolean, description: The observed interval is more than 1.5 times the requested one.}
        sessions: {type: integer, description: An estimate from the leases.}
        leases: {type: integer, description: In all pools. A dual-stack session has several.}
        conflicts: {type: integer, description: Accounting packets that showed two sessions on one address.}
        pools:
          type: array
          items: {$ref: '#/components/schemas/BngPool'}
          description: Only with `name_or_address`. At most 1000.
        paths:
          type: array
          items: {$ref: '#/components/schemas/BngPath'}
          description: Silent ones first. At most 4, or 32 with `name_or_address`.
        unmeasured_sessions: {type: integer, description: An estimate of those of which no Interim-Update has come on time yet.}
        disproved_ms: {type: integer, description: When a session last sent accounting after Nexus had taken it for ended. 0 if none has.}
        sync: {$ref: '#/components/schemas/BngSync'}
        synchronizes: {type: boolean, description: The BNG calls SyncGateway. Also set if the caller gets zeros in `sync`.}
        kept: {type: integer, description: The addresses that the BNG keeps from other subscribers without a lease.}
        duplicate_id_pools:
          type: array
          items: {type: string}
          description: 'Pools in which another scope uses this gateway id, so a table frees nothing. At most 8.'
        reached_pools:
          type: array
          items: {type: string}
          description: Pools that the BNG's calls reach. Empty unless another BNG has the same gateway id. At most 8.
        pools_without_calls:
          type: array
          items: {type: string}
          description: Pools with addresses of the BNG that its calls no longer reach. At most 8.

    BngSync:
      type: object
      description: >-
        The SyncGateway calls of a BNG, and what became of the sessions in its last complete table. A limited caller gets zeros
        unless the BNG's credential has the same limits.
      required: [last_call_ms, last_table_ms, added, removed, conflicts, duplicate_id, agreed, unplaced, unplaced_served,
        unplaced_ranges, overdue_since_ms]
      properties:
        last_call_ms: {type: integer, description: Unix milliseconds. 0 if the BNG does not synchronize.}
        last_table_ms: {type: integer, description: When the BNG got the token of that table. 0 if no table is complete.}
        added: {type: integer, description: The sessions that only the BNG had.}
        removed: {type: integer, description: The sessions that only Nexus had.}
        conflicts: {type: integer, description: The sessions on the address of another subscriber.}
        duplicate_id: {type: boolean, description: 'Two processes keep calling under this id, so no table frees an address.'}
        agreed: {type: integer, description: The sessions that both sides had.}
        unplaced: {type: integer, description: The sessions that no pool has taken.}
        unplaced_served: {type: integer, description: Those of them on an address that Nexus has given out or has had in a pool.}
        unplaced_ranges:
          type: array
          items: {type: string}
          description: Only with `name_or_address`. At most 32 prefixes that contain the unplaced addresses.
        overdue_since_ms: {type: integer, description: When Nexus asked for a table that is two minutes overdue at a calling BNG. 0 if none is.}

    BngPath:
      type: object
      description: A node, FreeRADIUS server or shadow source through which sessions of a BNG last sent accounting.
      required: [name, sessions, last_report_ms, silent]
      properties:
        name: {type: string}
        sessions: {type: integer, description: An estimate.}
        last_report_ms: {type: integer, description: The latest Interim-Update that came on time.}
        silent: {type: boolean, description: 'None came for two intervals, so the sessions keep their leases.'}

    ConfirmBody:
      type: object
      required: [subscriber_id, pool_id]
      properties:
        subscriber_id: {type: string, description: The holder. See docs/reference/identifiers.md for equivalent spellings.}
        pool_id: {type: string, description: A pool or pool group.}
        ip: {type: string, description: Request exactly this address.}
        duid: {type: string, description: DHCPv6 DUID in hexadecimal.}
        iaid:
          type: integer
          description: 'The DHCPv6 identity association, if the allocation has one; part of the holder''s identity.'
        ttl_seconds: {type: integer, description: Lease time in seconds. 0 or absent selects the pool's default.}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: 'Default: session if a lease time applies, otherwise permanent. The lease time of the pool does not apply to a provisioner that sends no `gateway_id`.'
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        gateway_id: {type: string, description: BNG id.}
        circuit_id: {type: string, description: Circuit id.}
        synchronizes: {type: boolean, description: 'The BNG calls `POST /sync`, so the lease gets no deadline. Ignored if the lease has no `gateway_id`.'}
        retry_age_ms: {type: integer, description: 'Ignored. Send the header `X-Nexus-Retry-Age-Ms` instead.'}

    ConfirmBodyV1:
      type: object
      required: [pool_id]
      properties:
        pool_id: {type: string, description: A pool or pool group.}
        ip: {type: string, description: Request exactly this address.}
        duid: {type: string, description: DHCPv6 DUID in hexadecimal.}
        iaid:
          type: integer
          description: 'The DHCPv6 identity association, if the allocation has one; part of the holder''s identity.'
        ttl: {type: integer, description: Lease time in seconds. 0 or absent selects the pool's default.}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: 'Default: session if a lease time applies, otherwise permanent. The lease time of the pool does not apply to a provisioner that sends no `gateway_id`.'
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        gateway_id: {type: string, description: BNG id.}
        circuit_id: {type: string, description: Circuit id.}
        synchronizes: {type: boolean, description: 'The BNG calls `POST /sync`, so the lease gets no deadline. Ignored if the lease has no `gateway_id`.'}

    ConflictList:
      type: object
      required: [conflicts, count]
      properties:
        conflicts: {type: array, items: {$ref: '#/components/schemas/RecordConflict'}}
        count: {type: integer, description: Number of entries in this response.}

    CopyComparison:
      type: object
      required: [segment, incarnation, seq, equal, copies]
      properties:
        segment: {type: integer}
        incarnation: {type: integer, description: 'The segment''s epoch, which a disaster recovery raises.'}
        seq: {type: integer, description: Position at which the replicas were compared.}
        equal: {type: boolean}
        copies: {type: array, items: {$ref: '#/components/schemas/CopyDigest'}}

    CopyDigest:
      type: object
      required: [node_id, incarnation, seq, digest]
      properties:
        node_id: {type: string}
        incarnation: {type: integer, description: 'The segment''s epoch, which a disaster recovery raises.'}
        seq: {type: integer, description: Sequence number of a change set in the segment.}
        digest:
          type: string
          description: 'Empty if the node has no digest for that position, because it is too old or not yet reached.'

    DeviceRecord:
      type: object
      required: [id, version, node_id, updated_at]
      properties:
        id: {type: string}
        serial: {type: string}
        mac: {type: string}
        model: {type: string}
        site: {type: string}
        firmware: {type: string}
        state: {type: string, description: 'For example pending, provisioned.'}
        subscriber_id: {type: string}
        metadata: {type: object, additionalProperties: {type: string}}
        version: {type: string, description: Value for the If-Match header.}
        node_id: {type: string, description: The node that accepted the write.}
        updated_at: {type: string, format: date-time}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    DeviceRecordBody:
      type: object
      properties:
        serial: {type: string}
        mac: {type: string}
        model: {type: string}
        site: {type: string}
        firmware: {type: string}
        state: {type: string, description: 'For example pending, provisioned.'}
        subscriber_id: {type: string}
        metadata: {type: object, additionalProperties: {type: string}}

    DeviceRecordList:
      type: object
      required: [devices, count, more, as_of]
      properties:
        devices: {type: array, items: {$ref: '#/components/schemas/DeviceRecord'}}
        count: {type: integer, description: Number of entries in this response.}
        more: {type: boolean, description: Another page follows; pass the last id as "after".}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    EndBody:
      type: object
      required: [subscriber_id, pool_id]
      properties:
        subscriber_id: {type: string, description: The holder. See docs/reference/identifiers.md for equivalent spellings.}
        pool_id: {type: string, description: A pool or pool group.}
        ip: {type: string, description: Apply only to this address.}
        duid:
          type: string
          description: >-
            The DHCPv6 client identifier in hex, if the allocation has one; part of the holder's identity.
        iaid:
          type: integer
          description: 'The DHCPv6 identity association, if the allocation has one; part of the holder''s identity.'
        generation: {type: integer, description: Apply only if the allocation still has this generation.}
        gateway_id: {type: string, description: Do not apply if the allocation has moved to another BNG.}
        token: {type: string, description: "With gateway_id: the token of the session's latest response. A later grant to this BNG keeps the lease."}
        request_id: {type: string, description: 'Optional, up to 64 bytes; a retry with the same id has no second effect.'}
        unused_since:
          type: integer
          description: >-
            For imports: release only if last_renewed still has this value and no RADIUS session or request of the
            holder has used the imported allocation, otherwise GENERATION_CHANGED. Ignored if 0 and in a decline.
        retry_age_ms: {type: integer, description: 'Ignored. Send the header `X-Nexus-Retry-Age-Ms` instead.'}

    EndBodyV1:
      type: object
      required: [pool_id]
      properties:
        pool_id: {type: string, description: A pool or pool group.}
        ip: {type: string, description: Apply only to this address.}
        duid:
          type: string
          description: >-
            The DHCPv6 client identifier in hex, if the allocation has one; part of the holder's identity.
        iaid:
          type: integer
          description: 'The DHCPv6 identity association, if the allocation has one; part of the holder''s identity.'
        generation: {type: integer, description: Apply only if the allocation still has this generation.}
        gateway_id: {type: string, description: Do not apply if the allocation has moved to another BNG.}
        token: {type: string, description: "With gateway_id: the token of the session's latest response. A later grant to this BNG keeps the lease."}
        request_id: {type: string, description: 'Optional, up to 64 bytes; a retry with the same id has no second effect.'}

    Error:
      type: object
      required: [error, reason]
      properties:
        error: {type: string, description: Human-readable cause and remedy.}
        reason:
          type: string
          enum: [INVALID_FIELD, MESSAGE_TOO_LARGE, NO_SUCH_POOL, NO_SUCH_ALLOCATION, POOL_EXHAUSTED, ADDRESS_TAKEN,
            NOT_ALLOCATABLE, POOL_EXISTS, POOL_OVERLAPS, POOL_IN_USE, POOL_SEALED, REQUEST_ID_REUSED, NO_SUCH_RECORD,
            VERSION_MISMATCH, SUBSCRIBER_LIMIT, ADDRESS_HELD, ADDRESS_QUARANTINED, ADDRESS_DECLINED, ADDRESS_RESERVED,
            POOL_DRAINING, GENERATION_CHANGED, POOL_CHANGED, MEMBERSHIP_REFUSED, NO_LEADER, OVERLOADED, NODE_STARTING,
            OWNER_UNREACHABLE, STALE_READ, OUTCOME_UNKNOWN, WRITE_LOST, UNIMPLEMENTED, NODE_STOPPING,
            SEGMENT_RECOVERING, REALM_TAKEN, INVARIANT_BROKEN, UPGRADE_REQUIRED, RETRY_EXPIRED, NO_SUCH_ROUTE,
            METHOD_NOT_ALLOWED, BAD_REQUEST, UNAUTHENTICATED, PERMISSION_DENIED, RATE_LIMITED, CREDENTIAL_EXISTS,
            CREDENTIAL_REFUSED, UPGRADE_NOT_FINALIZED, UNSAFE_CHANGE]
        field: {type: string, description: The invalid request field.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    ExplainResponse:
      type: object
      required: [units, answered_by, outlooks, as_of]
      properties:
        units:
          type: array
          items: {$ref: '#/components/schemas/UnitView'}
          description: 'Empty if no pool contains the address, or the subscriber has no allocation or claim.'
        answered_by: {type: string, description: Id of the responding node.}
        outlooks:
          type: array
          items: {$ref: '#/components/schemas/Outlook'}
          description: 'With pool_id: one dry-run result per pool, in the order the pools are tried.'
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.

    FoundAllocation:
      type: object
      required: [pool_id, subscriber_id, ip, prefix, timestamp, alloc_type, epoch, space]
      properties:
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        subscriber_id: {type: string, description: 'Spelled as in the request, if the request named a subscriber.'}
        stored_subscriber_id: {type: string, description: 'The stored spelling, if it differs from the request.'}
        ip: {type: string, description: Address without a prefix length.}
        prefix: {type: integer, description: 'Prefix length, 32 for an IPv4 address.'}
        timestamp: {type: string, format: date-time, description: When the allocation was created.}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: Whether the allocation is a lease (session or sticky) or permanent.
        epoch: {type: integer, description: Allocation generation.}
        node_id: {type: string, description: Current leader of the pool's segment.}
        state: {type: string, enum: [offered], description: Present only for an offer that is not confirmed yet.}
        ttl: {type: integer, description: Lease time in seconds.}
        expires_at:
          type: string
          format: date-time
          description: When the lease ends unless it is renewed. Absent for a permanent allocation, or if the BNG synchronizes.
        last_renewed:
          type: string
          format: date-time
          description: When the lease was last granted or renewed. Absent for a permanent allocation.
        mac: {type: string, description: 'The holder''s MAC address in lower case with colons, if known.'}
        duid: {type: string, description: DHCPv6 DUID in hexadecimal.}
        iaid: {type: integer, description: 'The holder''s DHCPv6 identity association, if it has one.'}
        gateway_id: {type: string, description: 'The BNG, if known.'}
        circuit_id: {type: string, description: 'The access circuit, if known.'}
        space: {type: string, description: Address space (VRF) of the pool.}
        gateway: {type: string, description: The pool's default gateway.}
        dns: {type: array, items: {type: string}, description: The pool's DNS servers.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    FoundIsp:
      type: object
      required: [id, name, realm, pools, dns, radius_attributes, second_line, partial_login, revision, as_of]
      properties:
        id: {type: string}
        name: {type: string, description: Display name.}
        realm: {type: string, description: The part of a user name after `@`. Unique among ISPs.}
        pools:
          type: array
          items: {type: string, description: Id of a pool or pool group.}
          description: 'Ids of pools and pool groups, in order of preference.'
        dns: {type: array, items: {type: string}, description: Name servers for the ISP's subscribers.}
        radius_attributes:
          type: object
          additionalProperties: {type: string}
          description: RADIUS reply attributes by name.
        second_line:
          type: string
          enum: [allow, reject, takeover]
          description: Policy for a second line with the same user name. A write without it keeps the stored value.
        partial_login:
          type: string
          enum: [reject, admit]
          description: >-
            Policy for a login that gets only some address families. A write without it keeps the stored value.
        revision: {type: integer, description: Value for the If-Match header.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    Freshness:
      type: object
      required: [staleness_ms, position]
      properties:
        staleness_ms: {type: integer, description: Upper bound on the age of the data.}
        position: {type: string, description: Log positions that the response reflects.}

    GroupBody:
      type: object
      required: [id, pools]
      properties:
        id:
          type: string
          description: >-
            1 to 256 characters from a-z, A-Z, 0-9 and - _ . : @ /; pools and pool groups share one namespace.
        pools:
          type: array
          items: {type: string}
          description: Up to 512 distinct pool ids in allocation order, all of one address space and family.
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    GroupChange:
      type: object
      required: [pools]
      properties:
        pools:
          type: array
          items: {type: string}
          description: Up to 512 distinct pool ids in allocation order, all of one address space and family.
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    GroupList:
      type: object
      required: [groups, count, as_of]
      properties:
        groups: {type: array, items: {$ref: '#/components/schemas/GroupV1'}}
        count: {type: integer, description: Number of entries in this response.}
        next_page_token: {type: string, description: Absent on the last page.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    GroupV1:
      type: object
      required: [id, pools, revision, instance, home, space, size, allocated, utilization, addresses]
      properties:
        id: {type: string}
        pools:
          type: array
          items: {type: string}
          description: Up to 512 distinct pool ids in allocation order, all of one address space and family.
        revision: {type: integer, description: 'Change counter, and the value for the If-Match header.'}
        instance: {type: integer, description: Distinguishes this group from earlier groups with the same id.}
        home: {type: integer, description: The segment that stores the bindings of subscribers to pools.}
        space: {type: string, description: Address space (VRF) of the pools.}
        size: {type: integer, description: "Total size of the pools, according to this node's replicas."}
        allocated: {type: integer, description: 'Total over the pools, including offers.'}
        addresses: {$ref: '#/components/schemas/AddressCounts', description: The addresses of all its pools by state.}
        utilization: {type: number, description: 0 to 1.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    HashringResponse:
      type: object
      required: [version, virtual_nodes, segment_count, segments]
      properties:
        version: {type: integer}
        virtual_nodes: {type: integer}
        segment_count: {type: integer}
        segments:
          type: array
          items: {$ref: '#/components/schemas/RingSegment'}
          description: 'Ring segments first, then single-replica segments; see RingSegment.'

    IspBody:
      type: object
      properties:
        name: {type: string, description: Display name.}
        realm: {type: string, description: The part of a user name after `@`. Unique among ISPs.}
        pools:
          type: array
          items: {type: string, description: Id of a pool or pool group.}
          description: 'Ids of pools and pool groups, in order of preference.'
        dns: {type: array, items: {type: string}, description: Name servers for the ISP's subscribers.}
        radius_attributes:
          type: object
          additionalProperties: {type: string}
          description: RADIUS reply attributes by name.
        second_line:
          type: string
          enum: [allow, reject, takeover]
          description: Policy for a second line with the same user name. A write without it keeps the stored value.
        partial_login:
          type: string
          enum: [reject, admit]
          description: >-
            Policy for a login that gets only some address families. A write without it keeps the stored value.
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    IspList:
      type: object
      required: [isps, count, as_of]
      properties:
        isps: {type: array, items: {$ref: '#/components/schemas/IspV1'}}
        count: {type: integer, description: Number of entries in this response.}
        next_page_token: {type: string, description: Absent on the last page.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    IspV1:
      type: object
      required: [id, name, realm, pools, dns, radius_attributes, second_line, partial_login, revision]
      properties:
        id: {type: string}
        name: {type: string, description: Display name.}
        realm: {type: string, description: The part of a user name after `@`. Unique among ISPs.}
        pools:
          type: array
          items: {type: string, description: Id of a pool or pool group.}
          description: 'Ids of pools and pool groups, in order of preference.'
        dns: {type: array, items: {type: string}, description: Name servers for the ISP's subscribers.}
        radius_attributes:
          type: object
          additionalProperties: {type: string}
          description: RADIUS reply attributes by name.
        second_line:
          type: string
          enum: [allow, reject, takeover]
          description: Policy for a second line with the same user name. A write without it keeps the stored value.
        partial_login:
          type: string
          enum: [reject, admit]
          description: >-
            Policy for a login that gets only some address families. A write without it keeps the stored value.
        revision: {type: integer, description: Value for the If-Match header.}
        warnings: {type: array, items: {type: string}, description: 'Only after a write: why the configuration may not work as intended.'}

    Keys:
      type: object
      required: [as_of, answered_by]
      properties:
        key: {type: string}
        found: {type: boolean}
        value: {}
        entries:
          type: array
          items:
            type: object
            required: [key, directory]
            properties:
              key: {type: string}
              directory: {type: boolean}
              value: {}
        next_page_token: {type: string}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    ListAlertsResponse:
      type: object
      required: [alerts, totals, full_pools, nearly_full_pools, unreachable_nodes]
      properties:
        alerts: {type: array, items: {$ref: '#/components/schemas/Alert'}, description: 'Worst first; at most 100 of each kind.'}
        totals: {type: object, additionalProperties: {type: integer}, description: 'The number of alerts by kind, including those beyond the limit.'}
        full_pools: {type: array, items: {type: string}, description: 'The pools of all POOL_FULL and GROUP_FULL alerts.'}
        nearly_full_pools: {type: array, items: {type: string}, description: 'The pools of all POOL_NEARLY_FULL and GROUP_NEARLY_FULL alerts.'}
        unreachable_nodes: {type: array, items: {type: string}, description: 'The names of the nodes whose address conflicts are missing.'}

    Alert:
      type: object
      required: [kind, severity, subject, summary, advice, commands]
      properties:
        kind: {type: string, description: 'SEGMENT_NO_QUORUM, UPGRADE_NOT_FINALIZED, ADDRESS_COLLISION, POOL_COLLISIONS, ADDRESS_CONFLICT, POOL_CONFLICTS, POOL_TWO_ALLOCATORS, DISK_STALLED, NODE_DOWN, LINK_BROKEN, RADIUS_UPSTREAM_SILENT, POOL_LEARNING, POOL_AWAITS_TABLE, BNG_FAILOVER_BLOCKED, LOGINS_STOPPED, POOL_GATEWAY_EXPOSED, GROUP_FULL, POOL_FULL, OLD_SHARE_FULL, BNG_SILENT, BNG_PATH_SILENT, BNG_INFERENCE_DISPROVED, BNG_DUPLICATE_ID, BNG_SESSIONS_UNPROTECTED, BNG_TABLE_OVERDUE, POOL_WITHOUT_TABLES, GROUP_NEARLY_FULL, POOL_NEARLY_FULL, ISP_POOL_UNUSED, POOL_LEASE_SHORT, CLOCK_UNCONFIRMED, LOG_AHEAD, CREDENTIAL_EXPIRY, CERTIFICATE_EXPIRY, BACKUP_MISSING, BACKUP_OVERDUE, BNG_NO_INTERIM_UPDATES or BNG_SLOW_REPORTS. Releases may add kinds.'}
        severity: {type: string, description: 'CRITICAL if subscribers are affected or about to be, else WARNING.'}
        subject: {type: string, description: 'The address, the segment number, or the name of the pool, group, BNG, node or credential.'}
        summary: {type: string, description: A headline. The wording may change.}
        advice: {type: string}
        commands: {type: array, items: {type: string}, description: 'POSIX shell commands for the remedy. The operator replaces a word such as NEW_POOL.'}

    SearchResponse:
      type: object
      required: [matches, truncated, note, as_of, answered_by, queried_address]
      properties:
        queried_address: {type: string, description: 'The text as an address or prefix, without a port or brackets. Empty if it is neither.'}
        matches: {type: array, items: {$ref: '#/components/schemas/SearchMatch'}, description: 'Exact ones first; at most 50.'}
        truncated: {type: boolean, description: Further matches or leases may exist.}
        note: {type: string, description: 'Why the result is truncated, or what can be searched if it is empty.'}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    SearchMatch:
      type: object
      required: [kind, id, field, exact, source, name, pool_id, space, leases, status]
      properties:
        kind: {type: string, description: 'SUBSCRIBER, ADDRESS, BNG, POOL, GROUP or ISP.'}
        id: {type: string, description: 'For ADDRESS, the address or the delegated prefix that contains it.'}
        field: {type: string, description: 'What matched: subscriber_id, name, mac, duid, circuit_id, remote_id, gateway_id, address, id or realm.'}
        exact: {type: boolean, description: The text is the whole value of the field.}
        source: {type: string, description: 'Where the field was found: allocation, hold, reservation, conflict, subscriber record, session record, device record, or empty.'}
        name: {type: string, description: The customer's name in the subscriber record.}
        pool_id: {type: string, description: Only for ADDRESS.}
        space: {type: string, description: 'Only for ADDRESS, and for a POOL that matched by address.'}
        leases: {type: array, items: {$ref: '#/components/schemas/SearchLease'}, description: 'At most 32. If more lines share a user name, only the matching ones. A lease of another subscriber is one whose address the matching subscriber uses too.'}
        status: {$ref: '#/components/schemas/AddressStatus', description: Only for ADDRESS.}

    SearchLease:
      type: object
      required: [address, pool_id, space, subscriber_id, state, mac, duid, iaid, gateway_id, circuit_id, allocated_at_ms, renewed_at_ms, expires_at_ms, sessions, bng_synchronizes]
      properties:
        address: {type: string, description: With a prefix length unless it is a single address.}
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        space: {type: string, description: Address space (VRF) of the pool.}
        subscriber_id: {type: string, description: The holder.}
        state: {type: string, description: ACTIVE or OFFERED.}
        mac: {type: string, description: 'The holder''s MAC address in lower case with colons, if known.'}
        duid: {type: string, description: 'The holder''s DHCPv6 client identifier in hex, if it has one.'}
        iaid: {type: integer, description: 'The holder''s DHCPv6 identity association, if it has one.'}
        gateway_id: {type: string, description: 'The BNG, if known.'}
        circuit_id: {type: string, description: 'The access circuit, if known.'}
        allocated_at_ms: {type: integer, description: Unix milliseconds.}
        renewed_at_ms: {type: integer, description: Unix milliseconds.}
        expires_at_ms: {type: integer, description: 0 for a permanent allocation or if the BNG synchronizes.}
        bng_synchronizes: {type: boolean, description: The BNG keeps the lease by SyncGateway.}
        sessions: {type: array, items: {$ref: '#/components/schemas/SearchSession'}}

    SearchSession:
      type: object
      required: [id, state, bng, last_seen_ms, subscriber_id]
      properties:
        subscriber_id: {type: string, description: 'Only for CONFLICT: the user name of the session, if the caller may know it.'}
        id: {type: string, description: Acct-Session-Id.}
        state:
          type: string
          description: OPEN, PENDING (a login that has sent no accounting yet), CONFLICT (a session of another line), CLAIM (a BNG on the API) or UNLISTED (sessions whose ids are unknown).
        bng: {type: string, description: A name or an address.}
        last_seen_ms: {type: integer, description: Unix milliseconds.}

    ListBngsResponse:
      type: object
      required: [bngs, total, as_of, answered_by, expiry_suspended, tables, next_page_token]
      properties:
        bngs:
          type: array
          items: {$ref: '#/components/schemas/BngStatus'}
          description: >-
            At most 1000, or 20 with a name or address. Without pages: silent BNGs first, then those without
            interim updates, each by name.
        next_page_token: {type: string, description: 'Empty on the last page, and without pages.'}
        total: {type: integer, description: 'The number of matching BNGs, including those beyond the limit.'}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}
        expiry_suspended: {type: boolean, description: 'A node is down or drops accounting packets, so silence ends no session.'}
        tables:
          type: array
          description: 'Only with a name or address: the regular session tables of these RADIUS BNGs, which need not have a session. At most 20.'
          items: {$ref: '#/components/schemas/BngTables'}

    BngTables:
      type: object
      required: [name, opted_in, period_seconds, last_table_ms, overdue, last_failure_ms, last_failure]
      properties:
        name: {type: string, description: The name or address under which the tables are sent.}
        opted_in: {type: boolean, description: A pool expects the tables. False if they have only failed.}
        period_seconds: {type: integer, description: The time between two tables.}
        last_table_ms: {type: integer, description: 'Unix milliseconds when the last good table was begun, or 0 if there is none.'}
        overdue: {type: boolean, description: A pool has missed three tables.}
        last_failure_ms: {type: integer, description: 'Unix milliseconds, or 0 if there is none. A limited caller gets only what a credential with the same limits has reported.'}
        last_failure: {type: string, description: 'The reason, as one line of at most 500 characters, which may quote the BNG.'}

    RadiusReport:
      type: object
      required: [safe_to_cut_over, obstacles, since_seconds, nodes, bngs, senders, uncovered, pool_commands, conflicts, steps, blind_spots, missing_attributes,
        no_old_allocator]
      properties:
        safe_to_cut_over: {type: boolean, description: 'Nexus knows every session, so it can replace the old allocator.'}
        no_old_allocator: {type: boolean, description: 'Every BNG uses the nodes, no copy arrived and no pool is shared, so no step is left.'}
        obstacles: {type: array, items: {$ref: '#/components/schemas/RadiusObstacle'}, description: 'Why it is not safe; empty if it is.'}
        since_seconds: {type: integer}
        nodes: {type: array, items: {$ref: '#/components/schemas/RadiusNodeStatus'}}
        bngs: {type: array, items: {$ref: '#/components/schemas/RadiusBngCounts'}}
        senders: {type: array, items: {$ref: '#/components/schemas/RadiusSender'}, description: 'Those with admitted packets first.'}
        uncovered: {type: array, items: {$ref: '#/components/schemas/RadiusUncoveredRange'}}
        pool_commands: {type: array, items: {type: string}, description: 'POSIX shell commands that create pools for the uncovered ranges.'}
        conflicts: {type: array, items: {$ref: '#/components/schemas/RadiusConflict'}, description: 'Lasting ones first.'}
        steps: {type: array, items: {$ref: '#/components/schemas/RadiusBngStep'}}
        blind_spots: {type: array, items: {type: string}, description: What copied accounting cannot show.}
        missing_attributes: {type: array, items: {$ref: '#/components/schemas/RadiusMissingAttribute'}, description: By BNG. They are no obstacles.}

    ListEventsResponse:
      type: object
      required: [events, truncated, missing_nodes]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/ClusterEvent'}, description: Newest first.}
        truncated: {type: boolean, description: Older entries match too.}
        missing_nodes:
          type: array
          items: {$ref: '#/components/schemas/MissingNode'}
          description: The nodes whose entries the response lacks.

    ClusterEvent:
      type: object
      required: [at_ms, kind, message, node, pool_id, bng, address, segments, seen_by]
      properties:
        at_ms: {type: integer, description: 'Unix milliseconds, by the clock of the first node that saw it.'}
        kind: {type: string, description: 'LEADER_CHANGED, NODE_DOWN, NODE_UP, NODE_STARTED, NODE_STOPPED, NODE_JOINED, NODE_REMOVED, WARNING_RAISED, WARNING_CLEARED, THRESHOLD_EXCEEDED, THRESHOLD_CLEARED, ADDRESS_CONFLICT, STATIC_ADDRESS_MOVED, BNG_SILENT, BNG_REPORTING, BNG_RESTARTED or BNG_TABLE_SHRANK.'}
        message: {type: string}
        node: {type: string, description: The name of the node that the event is about.}
        pool_id: {type: string}
        bng: {type: string}
        address: {type: string, description: Of an ADDRESS_CONFLICT.}
        segments: {type: array, items: {type: integer}, description: Those with a new leader; 0 is the meta group.}
        seen_by: {type: array, items: {type: string}, description: Node names.}

    ListRefusalsResponse:
      type: object
      required: [refusals, truncated, missing_nodes]
      properties:
        refusals:
          type: array
          items: {$ref: '#/components/schemas/Refusal'}
          description: 'By their latest repeat, newest first.'
        truncated: {type: boolean, description: Older entries match too.}
        missing_nodes:
          type: array
          items: {$ref: '#/components/schemas/MissingNode'}
          description: The nodes whose entries the response lacks.

    Refusal:
      type: object
      required: [first_at_ms, last_at_ms, count, subscriber_id, bng, pool_id, is_group, reason, message, advice, remedy]
      properties:
        first_at_ms: {type: integer, description: Unix milliseconds.}
        last_at_ms: {type: integer, description: Unix milliseconds.}
        count: {type: integer, description: 'The refusals with this subscriber, BNG, pool and reason, including retries.'}
        subscriber_id: {type: string}
        bng: {type: string}
        pool_id: {type: string, description: A pool or pool group; empty if unknown or outside the caller's scope.}
        is_group: {type: boolean, description: pool_id names a pool group.}
        reason: {type: string, description: 'An error reason, NO_POOL, UPSTREAM_REJECT or UPSTREAM_TIMEOUT.'}
        message: {type: string, description: 'The latest error. Empty for a limited credential, unless the request had the same limits.'}
        advice: {type: string, description: What to do; may be empty.}
        remedy: {type: string, description: A POSIX shell command that shows or removes the cause; may be empty.}

    MissingNode:
      type: object
      required: [name, failure]
      properties:
        name: {type: string}
        failure: {type: string, description: Why the response lacks this node's entries.}

    RadiusObstacle:
      type: object
      required: [reason, message, commands]
      properties:
        reason: {type: string, description: 'NODE_UNREACHABLE, NODE_RESTARTED, TABLE_OVERFLOWED, REPLICA_STALE, NO_ACCOUNTING, BNG_NOT_REPORTING, BNG_WITHOUT_LEASES, PERIOD_TOO_SHORT, UNKNOWN_SESSIONS, UNRECORDED_REPORTS, UNCOVERED_ADDRESSES, UNLEASED_ADDRESSES, PATH_SILENT, UNMEASURED_SESSIONS, CONFLICTS, DROPS, NO_POOL, LOGINS_WITHOUT_ADDRESS, TWO_ALLOCATORS, SHARE_FULL, OLD_SHARE_FULL, COPY_NEEDED or NODES_NEEDED.'}
        message: {type: string}
        commands: {type: array, items: {type: string}, description: POSIX shell commands that show or remove the cause.}

    RadiusBngStep:
      type: object
      required: [bng, step, copied_sessions, direct_sessions, blocked_by, next, commands]
      properties:
        bng: {type: string}
        step: {type: string, description: 'SHADOW, MOVING, MOVED or MOVING_BACK.'}
        copied_sessions: {type: integer, description: An estimate of those whose latest accounting packet was a copy.}
        direct_sessions: {type: integer, description: An estimate of the others.}
        blocked_by: {type: array, items: {type: string}, description: The reasons of the obstacles to its next step.}
        next: {type: string, description: What to do next.}
        commands: {type: array, items: {type: string}, description: POSIX shell commands that help with it.}

    RadiusNodeStatus:
      type: object
      required: [node_id, name, failure, started_ms, restarted, overflowed_tables]
      properties:
        node_id: {type: string}
        name: {type: string}
        failure: {type: string, description: 'Why the node did not answer; empty if it did.'}
        started_ms: {type: integer, description: 'When the node began to count.'}
        restarted: {type: boolean, description: 'It began within the period.'}
        overflowed_tables: {type: array, items: {type: string}, description: 'The tables that lost rows of the period.'}

    RadiusBngCounts:
      type: object
      description: 'The Start, Interim-Update and Stop packets of one BNG, over UDP and through rlm_rest.'
      required: [bng, sources, reports, interim_updates, first_seen_in_interim, unrecorded, last_failure, first_report_ms]
      properties:
        bng: {type: string, description: 'NAS-Identifier and NAS address.'}
        sources: {type: array, items: {type: string}, description: 'The addresses that its packets came from; at most 8.'}
        reports: {type: integer}
        interim_updates: {type: integer}
        first_seen_in_interim: {type: integer, description: 'Sessions of which Nexus knew nothing before an Interim-Update.'}
        unrecorded: {type: integer, description: 'Accounting packets that failed, or whose address got no lease although a pool contains it.'}
        last_failure: {type: string, description: 'The cause of the latest unrecorded packet.'}
        first_report_ms: {type: integer, description: 'May precede the period.'}

    RadiusMissingAttribute:
      type: object
      description: A recommended attribute that packets of one BNG lacked.
      required: [bng, attribute, logins, reports]
      properties:
        bng: {type: string}
        attribute: {type: string, description: 'USER_NAME, NAS_IDENTIFIER, ACCT_SESSION_ID, CIRCUIT_ID, CLASS (that of Nexus), ACCT_DELAY_TIME, ADDRESS (the accounting packet named none) or FURTHER_ADDRESS (it named fewer than its login got).'}
        logins: {type: integer, description: The logins without it that got a lease.}
        reports: {type: integer, description: 'The accounting packets without it, except those of services.'}

    RadiusSender:
      type: object
      description: 'The UDP packets from one address, which is that of a BNG or a proxy. A dropped packet proves no other identity.'
      required: [address, packets, drops]
      properties:
        address: {type: string}
        packets: {type: integer, description: 'Admitted requests, without retransmissions.'}
        drops: {type: array, items: {$ref: '#/components/schemas/RadiusDrops'}}

    RadiusDrops:
      type: object
      required: [cause, count, advice]
      properties:
        cause: {type: string, description: 'As in the metrics and the log.'}
        count: {type: integer}
        advice: {type: string}

    RadiusUncoveredRange:
      type: object
      description: 'Addresses or prefixes that appear in the accounting of one BNG and that no pool contains, within an aligned block of 256.'
      required: [bng, space, first, last, count]
      properties:
        bng: {type: string}
        space: {type: string}
        first: {type: string}
        last: {type: string}
        count: {type: integer, description: 'Distinct addresses or prefixes.'}

    RadiusConflict:
      type: object
      description: 'Accounting showed two sessions on one address.'
      required: [address, pool_id, holder, reporter, state, first_ms, last_ms]
      properties:
        address: {type: string}
        pool_id: {type: string}
        holder: {$ref: '#/components/schemas/RadiusConflictParty', description: Has the lease.}
        reporter: {$ref: '#/components/schemas/RadiusConflictParty'}
        state: {type: string, description: 'LASTING: both sessions still send accounting, or the holder has an allocation that RADIUS does not manage. RECLAIM_REFUSED: a BNG on the API tried to reclaim the address in the last 30 minutes. HOLDER_SILENT: the holder has sent no accounting since the conflict began, so its Stop was probably lost. ENDED: one of the sessions has stopped or expired.'}
        first_ms: {type: integer, description: Unix milliseconds.}
        last_ms: {type: integer, description: Unix milliseconds.}

    RadiusConflictParty:
      type: object
      required: [subscriber_id, bng, session_id]
      properties:
        subscriber_id: {type: string}
        bng: {type: string}
        session_id: {type: string}

    ListReservationsResponse:
      type: object
      required: [reservations, as_of, next_page_token]
      properties:
        reservations:
          type: array
          items: {$ref: '#/components/schemas/Reservation'}
          description: The matching reservations of this page.
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        next_page_token: {type: string, description: Empty on the last page.}

    Usage:
      type: object
      description: The figures of a pool group are the sums over its present pools.
      required: [size, allocated, held, available, forecast, trend, samples, as_of, answered_by, addresses, outlook]
      properties:
        outlook: {$ref: '#/components/schemas/UsageOutlook', description: 'The conclusion from the counts, the forecast and the trend.'}
        size: {type: integer, description: Allocatable units.}
        allocated: {type: integer, description: 'Allocated addresses or prefixes, including offers.'}
        held: {type: integer, description: 'On hold, quarantined or declined.'}
        addresses: {$ref: '#/components/schemas/AddressCounts', description: The addresses by state.}
        available: {type: integer, description: 'Unallocated, including held, in the pools that are not draining or sealed.'}
        forecast:
          type: object
          description: The rates are missing until the node has observed a pool for 300 seconds.
          required: [observed_seconds, full_in_seconds]
          properties:
            net_per_hour_1h:
              type: number
              description: >-
                Net allocations per hour, weighted towards the last hour; negative if the pool is emptying. Absent until
                the node has observed the pool for 300 seconds.
            net_per_hour_24h: {type: number, description: 'The same, weighted towards the last day.'}
            observed_seconds: {type: integer, description: Time for which this node has observed the pool.}
            full_in_seconds: {type: integer, description: 'By the growth of the leased and withheld addresses; -1 if not filling or not known.'}
        trend: {$ref: '#/components/schemas/UsageTrend', description: From the daily peaks.}
        samples: {type: array, items: {$ref: '#/components/schemas/UsageSample'}, description: 'The peak of each observed hour of the last 60 days, oldest first.'}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    UsageOutlook:
      type: object
      description: Whether and when the addresses run out.
      required: [summary, severity]
      properties:
        summary: {type: string, description: 'A phrase such as "full in about 3 h at the recent rate". It may change.'}
        severity: {type: string, description: 'CRITICAL if full. WARNING if closed to new subscribers, or full within 30 days. Otherwise empty.'}

    UsageSample:
      type: object
      required: [time, allocated, held, size, demo]
      properties:
        time: {type: integer, description: 'The start of the hour, in Unix seconds.'}
        allocated: {type: integer, description: 'Allocated addresses or prefixes, including offers.'}
        held: {type: integer, description: 'Addresses or prefixes that are on hold, quarantined or declined.'}
        size: {type: integer, description: Allocatable addresses or prefixes.}
        demo: {type: boolean, description: 'Generated by `nexus demo`, not observed.'}

    UsageTrend:
      type: object
      description: A least-squares line through the daily peaks of the last 30 days.
      required: [days, per_day, peak, full_in_seconds]
      properties:
        days: {type: integer, description: 'The number of peaks; below 7 there is no line.'}
        per_day: {type: number, description: 'The growth of the peak, in units.'}
        peak: {type: integer, description: The value of the line now.}
        full_in_seconds: {type: integer, description: '-1 if there is no line, or the pool is not full within ten years.'}

    AddressMap:
      type: object
      required: [pools, as_of, answered_by, total]
      properties:
        total: {$ref: '#/components/schemas/MapCell', description: 'The sum of all cells. It sets neither `prefix` nor `addresses.used`.'}
        pools: {type: array, items: {$ref: '#/components/schemas/PoolMap'}, description: In the order of the pool group.}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    PoolMap:
      type: object
      required: [pool_id, prefix, cells]
      properties:
        pool_id: {type: string}
        prefix: {type: string, description: The mapped addresses.}
        cells: {type: array, items: {$ref: '#/components/schemas/MapCell'}, description: 'In address order; at most 256.'}

    MapCell:
      type: object
      description: Each address or allocatable prefix counts in exactly one of allocated, held, reserved, excluded and free.
      required: [prefix, allocated, held, reserved, excluded, free, estimated, addresses, not_allocatable, suspect]
      properties:
        not_allocatable: {type: integer, description: 'The units that `addresses` does not count, because their state is excluded. Never estimated.'}
        suspect: {type: integer, description: 'The units without a lease that a session may still use, whether they are withheld or free.'}
        prefix: {type: string}
        allocated: {type: integer, description: Including offers.}
        held: {type: integer, description: 'On hold, quarantined or declined.'}
        reserved: {type: integer, description: 'Reserved, and neither allocated nor held.'}
        excluded: {type: integer, description: 'Never allocated, for example the default gateway.'}
        free: {type: integer, description: Including the suspect units that another line may get.}
        addresses: {$ref: '#/components/schemas/AddressCounts', description: 'The states that operators see, without withheld_for. Never estimated.'}
        estimated: {type: boolean, description: 'Extrapolated from a sample, because the map reached its limit of rows.'}

    LookupResponse:
      type: object
      required: [found, allocations, as_of, answered_by, staleness_ms]
      properties:
        found: {type: boolean, description: False only after every leader concerned has confirmed the miss.}
        allocations:
          type: array
          items: {$ref: '#/components/schemas/Allocation'}
          description: >-
            IPv4 before IPv6, newest first, but IAID 0 before a pool's imported IAIDs; pools of other ISPs than the
            realm's last.
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}
        staleness_ms: {type: integer, description: 'Largest staleness in as_of; -1: unknown.'}

    MoveStatus:
      type: object
      required: [id, segment, from, to, phase, began_at_ms]
      properties:
        id: {type: integer}
        segment: {type: integer}
        from: {type: string, description: Node id; empty if the Raft group grows.}
        to: {type: string, description: Node id; empty if the Raft group shrinks.}
        phase: {type: string, description: 'PREPARE, SWITCH or RETIRE.'}
        began_at_ms: {type: integer, description: By the cluster's clock.}

    NodeList:
      type: object
      required: [nodes, count]
      properties:
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeStatus'}}
        count: {type: integer, description: Number of entries in this response.}

    NodeStatus:
      type: object
      required: [node_id, name, grpc_addr, http_addr, peer_addr, raft_addr, state, last_seen_ms, segments_led,
        segments_hosted, standing]
      properties:
        node_id: {type: string}
        name: {type: string, description: The configured peer_id.}
        grpc_addr: {type: string}
        http_addr: {type: string}
        peer_addr: {type: string}
        raft_addr: {type: string}
        state: {type: string, description: 'UP, SUSPECT or DOWN, as seen by the responding node.'}
        last_seen_ms: {type: integer, description: 'Time since the last heartbeat response; -1: never.'}
        segments_led: {type: integer}
        segments_hosted: {type: integer}
        standing: {type: string, description: 'Membership state: JOINING, ACTIVE, DRAINING, LEAVING or REMOVED.'}

    NotCompared:
      type: object
      required: [node_id, node_name, segment, reason]
      properties:
        node_id: {type: string}
        node_name: {type: string}
        segment: {type: integer, description: 'Affected segment; 4294967295: all.'}
        reason: {type: string}

    Outlook:
      type: object
      required: [pool_id, granted, ip, prefix_length, prospect, reason, why, next]
      properties:
        pool_id: {type: string, description: The pool that was tried.}
        granted: {type: boolean, description: True if the subscriber would receive ip.}
        ip: {type: string, description: 'The address, or the base address of the prefix; empty if not granted.'}
        prefix_length: {type: integer, description: Prefix length of ip; 0 if not granted.}
        prospect:
          type: string
          description: 'HELD_ALREADY, RETURNED, RESERVED, REQUESTED, NEXT_FREE or YIELDED; empty if not granted.'
        reason: {type: string, description: 'If not granted: a reason from docs/reference/errors.md.'}
        why: {type: string, description: One-sentence explanation.}
        next: {type: string, description: Suggested action; empty if none is needed.}

    PoolBody:
      type: object
      required: [id]
      properties:
        id:
          type: string
          description: >-
            1 to 256 characters from a-z, A-Z, 0-9 and - _ . : @ /; pools and pool groups share one namespace.
        cidr:
          type: string
          description: A CIDR or a `first-last` range. With `range`, the subnet. Required without `range`.
        replicas:
          type: integer
          description: >-
            0 or absent selects the cluster's replica count. With 1, the pool lives on one node and stays writable in
            any partition, but acknowledged writes are on one disk only. The value cannot be changed.
        node:
          type: string
          description: Name or id of the node for a single-replica pool. The cluster chooses if absent.
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        prefix: {type: integer, description: Prefix length of each allocation. Required for IPv6.}
        gateway:
          type: string
          description: >-
            Default gateway, never allocated; must be inside the pool unless range or all_addresses is set.
        exclusions:
          type: array
          items: {type: string, description: 'An address, a prefix or a `first-last` range.'}
          description: 'CIDRs, addresses or "first-last" ranges inside the pool.'
        dns:
          type: array
          items: {type: string}
          description: 'Up to 16 addresses of DNS servers, which each allocation returns.'
        space: {type: string, description: Address space (VRF); default "default".}
        ttl: {type: integer, description: 'Lease time in seconds. With 0, leases do not expire.'}
        metadata:
          type: object
          additionalProperties: {type: string}
          description: 'User-defined; up to 32 entries, with keys up to 64 and values up to 256 bytes.'
        policy:
          type: string
          enum: [rotate, lowest, lru, random]
          description: >-
            How the pool chooses a free address: the next after the last one allocated (`rotate`, the default), the
            lowest, the least recently used, or at random.
        hold_policy:
          type: string
          enum: [soft, strict]
          description: >-
            With `soft`, the default, another subscriber gets a held address if no other is left. With `strict`, only
            the previous holder can get it.
        hold_seconds:
          type: integer
          description: Time an address is held for its previous holder after release or expiry; default 3600.
        quarantine_seconds:
          type: integer
          description: Time after the hold in which no new subscriber gets the address; default 0.
        decline_seconds: {type: integer, description: Time a declined address stays blocked; default 86400.}
        offer_seconds: {type: integer, description: Lifetime of an offer without a TTL; default 60.}
        subscriber_limit: {type: integer, description: 'Maximum concurrent allocations per subscriber; 0: unlimited.'}
        history_seconds: {type: integer, description: 'History retention; default 15552000; 0: no history.'}
        draining: {type: boolean, description: No new allocations; existing ones remain and can be renewed.}
        range:
          type: string
          description: A `first-last` range. The pool contains exactly these addresses, and `cidr` is their subnet.
        all_addresses:
          type: boolean
          description: Also allocate the network, broadcast and implied default gateway addresses.
        block_length:
          type: integer
          description: The prefix length of the blocks that keep each BNG's addresses together; 0 for none.
        shared_range:
          type: string
          description: The range that another allocator hands out. Nexus records its use, but never chooses from it.
        on_request:
          type: array
          items:
            type: string
          description: The ranges that the pool allocates only if a request or a reservation names the address.
        radius_attribute:
          type: string
          description: >-
            Framed-IP-Address, Framed-IPv6-Address, Framed-IPv6-Prefix or Delegated-IPv6-Prefix. The default depends on
            the prefix length.
        thresholds:
          type: array
          items: {type: integer, description: Utilization in percent.}
          description: Up to 8 utilization percentages that trigger a watch event when exceeded.
        threshold_hysteresis:
          type: integer
          description: Percentage points by which utilization must fall below a threshold to clear it.

    PoolChange:
      type: object
      description: An absent field keeps its value.
      properties:
        cidr:
          type: string
          description: A CIDR that contains the present one grows the pool. A part of the present one shrinks it.
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        prefix: {type: integer, description: Prefix length of each allocation. Required for IPv6.}
        gateway:
          type: string
          description: >-
            Default gateway, never allocated; must be inside the pool unless range or all_addresses is set.
        exclusions:
          type: array
          items: {type: string, description: 'An address, a prefix or a `first-last` range.'}
          description: 'CIDRs, addresses or "first-last" ranges inside the pool.'
        dns:
          type: array
          items: {type: string}
          description: 'Up to 16 addresses of DNS servers, which each allocation returns.'
        space: {type: string, description: Address space (VRF).}
        ttl: {type: integer, description: 'Lease time in seconds. With 0, leases do not expire.'}
        metadata:
          type: object
          additionalProperties: {type: string}
          description: 'User-defined; up to 32 entries, with keys up to 64 and values up to 256 bytes.'
        policy:
          type: string
          enum: [rotate, lowest, lru, random]
          description: >-
            How the pool chooses a free address: the next after the last one allocated (`rotate`, the default), the
            lowest, the least recently used, or at random.
        hold_policy:
          type: string
          enum: [soft, strict]
          description: >-
            With `soft`, the default, another subscriber gets a held address if no other is left. With `strict`, only
            the previous holder can get it.
        hold_seconds:
          type: integer
          description: Time an address is held for its previous holder after release or expiry; default 3600.
        quarantine_seconds:
          type: integer
          description: Time after the hold in which no new subscriber gets the address; default 0.
        decline_seconds: {type: integer, description: Time a declined address stays blocked; default 86400.}
        offer_seconds: {type: integer, description: Lifetime of an offer without a TTL; default 60.}
        subscriber_limit: {type: integer, description: 'Maximum concurrent allocations per subscriber; 0: unlimited.'}
        history_seconds: {type: integer, description: 'History retention; default 15552000; 0: no history.'}
        draining: {type: boolean, description: No new allocations; existing ones remain and can be renewed.}
        range:
          type: string
          description: A `first-last` range. The pool contains exactly these addresses, and `cidr` is their subnet.
        all_addresses:
          type: boolean
          description: Also allocate the network, broadcast and implied default gateway addresses.
        block_length:
          type: integer
          description: The prefix length of the blocks that keep each BNG's addresses together; 0 for none.
        take_share:
          type: boolean
          description: Confirms that the other allocator has given up the addresses that leave `shared_range`.
        shared_range:
          type: string
          description: The range that another allocator hands out. Nexus records its use, but never chooses from it.
        on_request:
          type: array
          items:
            type: string
          description: The ranges that the pool allocates only if a request or a reservation names the address.
        radius_attribute:
          type: string
          description: >-
            Framed-IP-Address, Framed-IPv6-Address, Framed-IPv6-Prefix or Delegated-IPv6-Prefix. The default depends on
            the prefix length.
        thresholds:
          type: array
          items: {type: integer, description: Utilization in percent.}
          description: Up to 8 utilization percentages that trigger a watch event when exceeded.
        threshold_hysteresis:
          type: integer
          description: Percentage points by which utilization must fall below a threshold to clear it.

    PoolList:
      type: object
      required: [pools, count, as_of]
      properties:
        pools: {type: array, items: {$ref: '#/components/schemas/PoolV1'}}
        count: {type: integer, description: Number of entries in this response.}
        next_page_token: {type: string, description: Absent on the last page.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    PoolRelease:
      type: object
      required: [pool_id, released, token, kept_released]
      properties:
        pool_id: {type: string, description: A pool in which the BNG had allocations.}
        released: {type: integer, description: Number of allocations and offers released in this pool.}
        kept_released: {type: integer, description: The addresses that the BNG kept without a lease just before. A retry does not count them again.}
        token: {type: string, description: 'Consistency token: a read that passes it reflects this release.'}

    PoolV1:
      type: object
      required: [id, cidr, prefix, space, policy, hold_policy, hold_seconds, quarantine_seconds, decline_seconds,
        offer_seconds, subscriber_limit, history_seconds, draining, instance, segment, size, allocated, resting,
        utilization, threshold_crossed, state, forecast, addresses]
      properties:
        id:
          type: string
          description: >-
            1 to 256 characters from a-z, A-Z, 0-9 and - _ . : @ /; pools and pool groups share one namespace.
        cidr: {type: string, description: 'The pool''s network. For a range pool, its subnet.'}
        prefix: {type: integer, description: Prefix length of each allocation.}
        gateway:
          type: string
          description: >-
            Default gateway, never allocated; must be inside the pool unless range or all_addresses is set.
        dns:
          type: array
          items: {type: string}
          description: 'Up to 16 addresses of DNS servers, which each allocation returns.'
        exclusions:
          type: array
          items: {type: string, description: 'An address, a prefix or a `first-last` range.'}
          description: 'CIDRs, addresses or "first-last" ranges inside the pool.'
        space: {type: string, description: Address space (VRF); default "default".}
        ttl: {type: integer, description: Lease time in seconds. Absent if leases do not expire.}
        metadata:
          type: object
          additionalProperties: {type: string}
          description: 'User-defined; up to 32 entries, with keys up to 64 and values up to 256 bytes.'
        replicas:
          type: integer
          description: "1 for a single-replica pool. Absent if the pool uses the cluster's replica count."
        node: {type: string, description: Name of the node that hosts a single-replica pool.}
        range:
          type: string
          description: A `first-last` range. The pool contains exactly these addresses, and `cidr` is their subnet.
        all_addresses:
          type: boolean
          description: Also allocate the network, broadcast and implied default gateway addresses.
        block_length:
          type: integer
          description: The prefix length of the blocks that keep each BNG's addresses together; 0 for none.
        shared_range:
          type: string
          description: The range that another allocator hands out. Nexus records its use, but never chooses from it.
        on_request:
          type: array
          items:
            type: string
          description: The ranges that the pool allocates only if a request or a reservation names the address.
        radius_attribute:
          type: string
          description: >-
            Framed-IP-Address, Framed-IPv6-Address, Framed-IPv6-Prefix or Delegated-IPv6-Prefix. The default depends on
            the prefix length.
        policy:
          type: string
          enum: [rotate, lowest, lru, random]
          description: >-
            How the pool chooses a free address: the next after the last one allocated (`rotate`, the default), the
            lowest, the least recently used, or at random.
        hold_policy:
          type: string
          enum: [soft, strict]
          description: >-
            With `soft`, the default, another subscriber gets a held address if no other is left. With `strict`, only
            the previous holder can get it.
        hold_seconds:
          type: integer
          description: Time an address is held for its previous holder after release or expiry; default 3600.
        quarantine_seconds:
          type: integer
          description: Time after the hold in which no new subscriber gets the address; default 0.
        decline_seconds: {type: integer, description: Time a declined address stays blocked; default 86400.}
        offer_seconds: {type: integer, description: Lifetime of an offer without a TTL; default 60.}
        subscriber_limit: {type: integer, description: 'Maximum concurrent allocations per subscriber; 0: unlimited.'}
        history_seconds: {type: integer, description: 'History retention; default 15552000; 0: no history.'}
        draining: {type: boolean, description: No new allocations; existing ones remain and can be renewed.}
        thresholds:
          type: array
          items: {type: integer, description: Utilization in percent.}
          description: Up to 8 utilization percentages that trigger a watch event when exceeded.
        threshold_hysteresis:
          type: integer
          description: Percentage points by which utilization must fall below a threshold to clear it.
        instance: {type: integer, description: Distinguishes pools that reuse an id.}
        segment: {type: integer, description: The segment (Raft group) that stores the pool's allocations.}
        node_id: {type: string, description: Current leader of the pool's segment.}
        size: {type: integer, description: Allocatable addresses or prefixes.}
        allocated: {type: integer, description: 'Allocated addresses or prefixes, including offers.'}
        addresses: {$ref: '#/components/schemas/AddressCounts', description: The addresses by state.}
        resting: {type: integer, description: 'Addresses or prefixes that are on hold, quarantined or declined.'}
        suspect: {type: integer, description: 'Without a lease, but a session may still use them. They are given out last, or not at all while they are withheld. Absent if 0.'}
        kept:
          type: array
          description: The BNGs that keep the most addresses from other subscribers without a lease. At most 8. Absent if there is none.
          items:
            type: object
            required: [bng, addresses]
            properties:
              bng: {type: string, description: The gateway id. Empty for a limited credential.}
              addresses: {type: integer, description: Includes those that the same subscriber now leases at another BNG.}
        bound_blocks: {type: integer, description: 'With a block_length: the blocks that are bound to BNGs.'}
        outside_blocks: {type: integer, description: "Allocations outside their BNG's blocks, which need host routes."}
        blocks_paused_until: {type: string, format: date-time, description: Until then the pool binds and publishes no block.}
        utilization: {type: number, description: 0 to 1.}
        threshold_crossed: {type: integer, description: 'Highest crossed threshold in percent, or 0.'}
        state:
          type: string
          description: >-
            ACTIVE, DRAINING, SHRINKING, LEARNING, RETURNING (being restored; no new allocations yet) or SEALED.
        learning:
          type: object
          description: Present while the pool guards against the writes that a restore or recovery has lost.
          required: [phase, bngs, awaited_bngs, awaited, summary]
          properties:
            phase: {type: string, description: 'WATCHING (for RADIUS), LEARNING (new sessions wait) or AVOIDING (the lost choices).'}
            expected_end: {type: string, format: date-time, description: The end of the phase if all BNGs send accounting from now on.}
            bngs: {type: integer, description: The BNGs with sessions in a learning pool.}
            loss_ended_ms: {type: integer, description: When the restore or recovery ended.}
            awaited_bngs: {type: integer, description: The BNGs that have not sent accounting for long enough.}
            awaited:
              type: array
              description: The 100 slowest of those. Empty for a limited credential.
              items:
                type: object
                required: [name, silent, percent]
                properties:
                  name: {type: string, description: 'The BNG, for display.'}
                  silent: {type: boolean, description: 'Its Interim-Updates have not begun, or have stopped.'}
                  percent: {type: integer, description: The part of the required period for which it has sent accounting.}
                  awaits_table: {type: boolean, description: 'The BNG synchronizes, so the pool waits for its table.'}
            summary: {type: string, description: 'The progress in words, which may change.'}
        reuse:
          type: object
          description: On what evidence the pool reuses the address of a RADIUS session. Present if it has such sessions or opted-in BNGs.
          required: [promise, summary, obstacles, waiting, waiting_summary, bngs]
          properties:
            promise:
              type: string
              description: >-
                ACCOUNTING: no address waits for session tables. PARTIAL: addresses wait, but there are obstacles.
                TABLES: lost or false accounting cannot give one dynamic address to two user names.
            summary: {type: string, description: 'The same in words, which may change.'}
            obstacles:
              type: array
              items: {type: string}
              description: Sentences that say what keeps the pool from TABLES. They name no BNG for a limited credential.
            waiting: {type: integer, description: The addresses without a lease that wait for tables. They may also count as resting or suspect.}
            waiting_summary: {type: string, description: 'The same in words, with the BNG for which they wait. Empty if none waits.'}
            bngs:
              type: array
              description: 'The opted-in BNGs, at most 100. A limited credential gets only those that have used the pool.'
              items:
                type: object
                required: [name, period_seconds, last_table_ms, uses_pool, overdue]
                properties:
                  name: {type: string, description: The name or address with which it was opted in. Empty for a limited credential.}
                  period_seconds: {type: integer, description: The time between two tables.}
                  last_table_ms: {type: integer, description: 'Unix milliseconds when its last table was begun, or 0 if there is none.'}
                  uses_pool: {type: boolean, description: 'It has used the pool, so the addresses wait for its tables.'}
                  overdue: {type: boolean, description: It has missed three tables.}
        table_wait:
          type: object
          description: Present while new addresses of the pool wait for the session table of a BNG that may use some of them.
          required: [addresses, since_ms, bngs, summary]
          properties:
            addresses: {type: integer, description: The addresses or prefixes that wait.}
            since_ms: {type: integer, description: Unix milliseconds when the longest wait began.}
            bngs:
              type: array
              items: {type: string}
              description: 'Gateway ids, at most 100. A limited credential gets only BNGs whose credential has the same limits.'
            summary: {type: string, description: 'The same in words, which may change.'}
        shrinking:
          type: object
          description: Present while the pool is shrinking.
          required: [cidr, allocated]
          properties:
            cidr: {type: string, description: 'The CIDR after shrinking. For a range pool, its subnet.'}
            range: {type: string, description: The range after shrinking.}
            allocated:
              type: integer
              description: Allocations outside the new bounds. Shrinking completes when they end.
            last_ends_at:
              type: string
              format: date-time
              description: >-
                When the last allocation outside the new bounds expires unless renewed. Absent if unknown or never.
            permanent: {type: boolean, description: Present if an allocation outside the new bounds is permanent.}
        forecast:
          type: object
          description: Based on the responding node's observations.
          required: [observed_seconds]
          properties:
            observed_seconds: {type: integer, description: Time for which this node has sampled the pool.}
            net_per_hour_1h:
              type: number
              description: >-
                Net allocations per hour, weighted towards the last hour; negative if the pool is emptying. Absent until
                the node has observed the pool for 300 seconds.
            net_per_hour_24h: {type: number, description: 'The same, weighted towards the last day.'}
            full_in_seconds: {type: integer, description: Absent if usage is not growing or there are too few samples.}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}
        warnings: {type: array, items: {type: string}, description: 'Only after a write: why the configuration may not work as intended.'}

    Readiness:
      type: object
      required: [ready, writable, reasons, warnings]
      properties:
        ready: {type: boolean}
        writable: {type: boolean, description: Whether /writable returns 200.}
        reasons: {type: array, items: {type: string, description: A reason why the node is not ready.}}
        warnings: {type: array, items: {type: string, description: A warning for the operator.}}

    RecordConflict:
      type: object
      required: [kind, id, detected_at_ms, kept, lost, lost_value]
      properties:
        kind: {type: string, description: 'One of subscriber, session and device.'}
        id: {type: string}
        detected_at_ms: {type: integer, description: By the responding node's clock.}
        kept: {$ref: '#/components/schemas/RecordVersion', description: The write that won.}
        lost: {$ref: '#/components/schemas/RecordVersion', description: The concurrent write that was discarded.}
        lost_value: {type: string, description: JSON; empty if the losing write was a deletion.}

    RecordVersion:
      type: object
      required: [version, node_id, updated_at_ms]
      properties:
        version: {type: string, description: For if_match; later versions sort after earlier ones.}
        node_id: {type: string, description: The node that accepted the write.}
        updated_at_ms: {type: integer, description: 'Unix milliseconds, by that node''s clock.'}

    ReleaseGatewayBody:
      type: object
      properties:
        pool_id: {type: string, description: Restrict the request to this pool.}
        request_id: {type: string, description: Idempotency key. A retry releases no further allocations.}

    ReleaseGatewayResponse:
      type: object
      required: [released, pools, kept_released]
      properties:
        kept_released: {type: integer, description: Total over all pools.}
        released: {type: integer, description: Total over all pools.}
        pools:
          type: array
          items: {$ref: '#/components/schemas/PoolRelease'}
          description: 'Pools with at least one release, ordered by id.'

    ReleaseResponse:
      type: object
      required: [released, token]
      properties:
        released:
          type: array
          items: {$ref: '#/components/schemas/Allocation'}
          description: The allocations that the request ended.
        token: {type: string, description: Consistency token; empty if the allocations span several segments.}

    SyncGatewayBody:
      type: object
      description: An unknown field here or in `table` is an error.
      required: [gateway_id, process_id]
      properties:
        gateway_id: {type: string, description: BNG id.}
        process_id: {type: string, description: 'Random, and new whenever the BNG starts or a standby takes over; 1 to 64 bytes.'}
        table: {$ref: '#/components/schemas/TablePageBody', description: One page of the BNG's sessions.}

    TablePageBody:
      type: object
      description: The BNG reads its sessions and pending requests at one instant, after it has got the token.
      required: [token]
      properties:
        token: {type: string, description: The `table_token` of a response. All pages of one reading have the same.}
        number: {type: integer, description: 'The page number, from 0 to 511.'}
        last: {type: boolean, description: This page completes the table. Send it after the others have been answered.}
        sessions:
          type: array
          items: {type: object}
          description: >-
            Up to 2,000 allocations as Nexus returned them, in the form of `Allocation` or `AllocationV1`. Each needs
            `subscriber_id`, `pool_id`, `ip`, and `generation` or `epoch`; and `duid` and `iaid` if it has them.
        pending: {type: array, items: {type: string}, description: 'Up to 2,000 subscribers for whom the BNG awaits an answer.'}
        asked: {type: array, items: {type: string}, description: 'The `asked` of a response, if this page answers only for those.'}

    SyncGatewayResponse:
      type: object
      required: [end, table_wanted, table_token, asked, next_call_ms, result]
      properties:
        end:
          type: array
          items: {$ref: '#/components/schemas/SessionEnd'}
          description: The sessions to end and release, if they were up before the BNG sent this request.
        table_wanted: {type: boolean, description: The BNG should send its whole table now.}
        table_token: {type: string, description: The token for one table or one answer.}
        asked: {type: array, items: {type: string}, description: The addresses whose sessions the BNG should list now.}
        next_call_ms: {type: integer, description: The time until the next call without a page.}
        result: {$ref: '#/components/schemas/TablePageResult'}

    TablePageResult:
      type: object
      description: What has become of the sessions of the request's page. Each counts once. All counts are 0 without a page.
      required: [agreed, added, conflicts, unplaced, unplaced_sessions]
      properties:
        agreed: {type: integer, description: The sessions that Nexus knew.}
        added: {type: integer, description: 'The sessions that Nexus did not know, or had at another BNG.'}
        conflicts: {type: integer, description: The sessions on the address of another subscriber.}
        unplaced: {type: integer, description: 'The sessions that Nexus could not take, so that this page does not keep their addresses.'}
        unplaced_sessions:
          type: array
          items: {$ref: '#/components/schemas/UnplacedSession'}
          description: Up to 100 of those.

    UnplacedSession:
      type: object
      required: [subscriber_id, ip, reason]
      properties:
        subscriber_id: {type: string, description: As listed.}
        ip: {type: string, description: As listed.}
        reason: {type: string, description: 'NO_POOL, FOREIGN_REALM, EXCLUDED, OFFERED or UNAVAILABLE. Releases may add reasons.'}

    SessionEnd:
      type: object
      required: [subscriber_id, pool_id, ip, duid, iaid, reason]
      properties:
        subscriber_id: {type: string, description: The stored spelling of the subscriber id.}
        pool_id: {type: string, description: The pool that contains the address.}
        ip: {type: string, description: 'The address, or the base address of the prefix.'}
        duid: {type: string, description: 'The DHCPv6 client identifier in hex, if the holder has one.'}
        iaid: {type: integer, description: 'The DHCPv6 identity association, if the holder has one.'}
        reason: {type: string, description: 'MOVED, OPERATOR or CONFLICT. Releases may add reasons.'}

    RenewBody:
      type: object
      required: [subscriber_id, pool_id]
      properties:
        subscriber_id: {type: string, description: The holder. See docs/reference/identifiers.md for equivalent spellings.}
        pool_id: {type: string, description: A pool or pool group.}
        duid:
          type: string
          description: >-
            The DHCPv6 client identifier in hex, if the allocation has one; part of the holder's identity.
        iaid:
          type: integer
          description: 'The DHCPv6 identity association, if the allocation has one; part of the holder''s identity.'
        ttl_seconds: {type: integer, description: Lease time in seconds. 0 or absent selects the pool's default.}
        generation: {type: integer, description: Apply only if the allocation still has this generation.}
        request_id: {type: string, description: 'Optional, up to 64 bytes; a retry with the same id has no second effect.'}
        gateway_id: {type: string, description: 'BNG id. If absent, it is kept unless `circuit_id` changes.'}
        circuit_id: {type: string, description: 'Circuit id. If absent, it is kept unless `gateway_id` changes.'}
        in_use:
          $ref: '#/components/schemas/Allocation'
          description: >-
            The `allocation` of the latest response. If it was lost or has ended without proof, the cluster creates it again.
            `pool_id` may name a pool group.
        retry_age_ms: {type: integer, description: 'Ignored. Send the header `X-Nexus-Retry-Age-Ms` instead.'}

    RenewBodyV1:
      type: object
      properties:
        ttl: {type: integer, description: Lease time in seconds. 0 or absent selects the pool's default.}
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    RenewResponse:
      type: object
      required: [allocation, token]
      properties:
        allocation:
          $ref: '#/components/schemas/Allocation'
          description: 'The allocation after this write; store it, to send it as in_use after a restore.'
        token: {type: string, description: 'Consistency token: a read that passes it reflects this write.'}

    Reservation:
      type: object
      required: [ip, prefix_length, kind, name, static_origin, managed_by_file]
      properties:
        ip: {type: string, description: 'The address, or the base address of the prefix, without a length.'}
        prefix_length: {type: integer, description: '32 for an IPv4 address, the delegated length for IPv6.'}
        kind: {type: string, description: 'SUBSCRIBER, DUID or MAC.'}
        name:
          type: string
          description: 'The subscriber id, DUID/IAID with the DUID in hex, or the MAC address with colons.'
        static_origin: {type: string, description: 'For a static address: reply, file or file_allocation.'}
        managed_by_file:
          type: boolean
          description: 'True if a pools file manages it, so that `nexus apply --prune` may remove it.'

    Block:
      type: object
      required: [prefix, pool_id, space, gateway_id, state, own_leases, other_leases, until]
      properties:
        prefix: {type: string}
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        space: {type: string, description: Address space (VRF) of the pool.}
        gateway_id: {type: string, description: Empty after a release.}
        state:
          type: string
          description: 'BOUND: the BNG announces it. PAUSED: bound, but not to be announced yet. RESTING: released.'
        own_leases: {type: integer, description: Allocations with the block's gateway id; 0 after a release.}
        other_leases: {type: integer, description: 'The leases of other BNGs, which need host routes.'}
        until: {type: integer, description: 'Unix seconds when the pause or rest ends, or 0.'}

    ListBlocksResponse:
      type: object
      required: [blocks, next_page_token, as_of, answered_by]
      properties:
        blocks: {type: array, items: {$ref: '#/components/schemas/Block'}, description: Pool by pool.}
        next_page_token: {type: string, description: Empty on the last page.}
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    BindBlockBody:
      type: object
      required: [prefix, gateway_id]
      properties:
        prefix: {type: string, description: 'The block in CIDR notation, with the pool''s block_length.'}
        gateway_id: {type: string, description: The BNG that is to announce the block.}
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    BindBlockResponse:
      type: object
      required: [changed, token]
      properties:
        changed: {type: boolean, description: False if the block was bound to this BNG already.}
        token: {type: string, description: Consistency token for ListBlocks.}

    RepairPoolBody:
      type: object
      required: [action]
      properties:
        action:
          type: string
          enum: [learn, resume, complete, release_suspects, release_outside, release_declined, waive]
          description: >-
            `learn`: writes may be lost. `resume`: stop learning, at the risk of duplicate addresses. `complete`: no write is
            missing, so also return to the usual order of addresses. `release_suspects`: no session uses the suspect addresses.
            `release_outside`: no session uses those that a shrink removes. `release_declined`: nobody uses the declined addresses.
            `waive`: stop waiting for one BNG, at the same risk as `resume`.
        gateway_id: {type: string, description: 'For `waive`: the gateway id, NAS-Identifier or NAS address.'}
        wait_seconds: {type: integer, description: 'For `learn`: the pool learns at least this long, even without RADIUS.'}
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    RepairPoolResponse:
      type: object
      required: [changed, released, token]
      properties:
        changed: {type: boolean, description: False if the request changed nothing.}
        released: {type: integer, description: 'For a release: repeat the call until this is 0.'}
        token: {type: string, description: 'Consistency token: a read that passes it reflects this write.'}

    ReleaseBlocksBody:
      type: object
      description: Needs `prefix`, `gateway_id`, both, or `all` alone.
      properties:
        prefix: {type: string, description: Only this block.}
        gateway_id: {type: string, description: Only the blocks of this BNG.}
        all: {type: boolean, description: 'Release every block, and bind none for an hour.'}
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}

    ReleaseBlocksResponse:
      type: object
      required: [released, more, token]
      properties:
        released: {type: integer, description: Number of blocks released.}
        more: {type: boolean, description: The call reached its limit; send another.}
        token: {type: string, description: Consistency token for ListBlocks.}

    ReservationBody:
      type: object
      required: [ip]
      properties:
        ip: {type: string, description: One address or prefix of the length that the pool allocates.}
        request_id: {type: string, description: Idempotency key of up to 64 bytes.}
        subscriber_id:
          type: string
          description: 'Reserve for this subscriber; set exactly one of subscriber_id, mac and duid.'
        mac: {type: string, description: 'Reserve for this MAC address, in any usual notation.'}
        duid: {type: string, description: 'Reserve for this DHCPv6 client identifier, in hex.'}
        iaid: {type: integer, description: The DHCPv6 identity association; ignored without duid.}
        static_origin: {type: string, description: 'Makes it a static address: reply, file or file_allocation.'}
        managed_by_file:
          type: boolean
          description: >-
            Lets `nexus apply --prune` remove the reservation; a request without it clears the mark. Ignored below
            feature level 6.

    ReservedTimeV1:
      type: object
      required: [ip, prefix, space, pool_id, reserved_for]
      properties:
        ip: {type: string, description: 'The address, or the base address of the prefix, without a length.'}
        prefix: {type: integer, description: 'Prefix length, 32 for an IPv4 address.'}
        space: {type: string, description: Address space (VRF) of the pool.}
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        reserved_for: {type: string, description: 'Kind (subscriber, DUID/IAID or MAC) and identifier of the client.'}
        reserved_from: {type: string, format: date-time, description: Start of the reservation. Absent if unknown.}
        reserved_to: {type: string, format: date-time, description: End of the reservation. Absent while it lasts.}

    RingSegment:
      type: object
      required: [segment, arc_start, arc_end, members, owner, pools, single_replica]
      properties:
        segment: {type: integer}
        arc_start: {type: integer, description: 'Inclusive, on a circle of 2^64.'}
        arc_end: {type: integer, description: Exclusive.}
        members: {type: array, items: {type: string}, description: 'Node ids, preferred leader first.'}
        owner: {type: string, description: Node id of the Raft leader.}
        pools: {type: array, items: {type: string}}
        single_replica: {type: boolean, description: 'The segment hosts single-replica pools, and has one member and no arc.'}

    SegmentAudit:
      type: object
      required: [node_id, segment, incarnation, seq, digest, rows, bytes, allocations, pools, history, index_entries,
        allocator, allocator_units, violation_count, violations, action]
      properties:
        node_id: {type: string}
        segment: {type: integer}
        incarnation: {type: integer, description: 'The segment''s epoch, which a disaster recovery raises.'}
        seq: {type: integer, description: Position at which the rows were read.}
        digest: {type: string, description: Digest of the rows read.}
        rows: {type: integer}
        bytes: {type: integer}
        allocations: {type: integer}
        pools: {type: integer}
        history: {type: integer}
        index_entries: {type: integer}
        allocator: {type: boolean, description: False for a read replica or a replica being replaced.}
        allocator_units: {type: integer, description: Addresses or prefixes compared with the allocator's state.}
        violation_count: {type: integer}
        violations: {type: array, items: {$ref: '#/components/schemas/Violation'}, description: The first 100.}
        action: {type: string, description: Action taken on the violations.}

    SegmentStatus:
      type: object
      required: [segment, owner, members, role, term, incarnation, seq, staleness_ms, allocations, pools, condition,
        digest, upstream, lag]
      properties:
        segment: {type: integer}
        owner: {type: string, description: Node id of the Raft leader; empty if unknown.}
        members: {type: array, items: {type: string}, description: Node ids of the voting replicas.}
        role:
          type: string
          description: >-
            This node's role: "owner" (Raft leader), "member" (Raft follower) or "follower" (read replica).
        term: {type: integer, description: Raft term.}
        incarnation: {type: integer, description: 'The segment''s epoch, which a disaster recovery raises.'}
        seq: {type: integer, description: Sequence number of a change set in the segment.}
        staleness_ms: {type: integer, description: 'Upper bound for this node''s replica; -1: unknown.'}
        allocations: {type: integer}
        pools: {type: integer}
        condition:
          type: string
          description: 'One of live, stale, catching-up, installing, suspect, superseded, stopped, unused.'
        digest: {type: string, description: 'Digest of the live rows at seq, in hex.'}
        upstream:
          type: string
          description: Id of the node this read replica streams from; empty if the local Raft log feeds the replica.
        lag: {type: integer, description: Change sets that this node is known to be behind.}

    SessionRecord:
      type: object
      required: [id, version, node_id, updated_at]
      properties:
        id: {type: string, description: Subscriber id.}
        session_id: {type: string, description: Acct-Session-Id.}
        bng_id: {type: string, description: The BNG's NAS-Identifier.}
        nas_port: {type: string}
        circuit_id: {type: string}
        mac: {type: string}
        ip: {type: string}
        state: {type: string, description: 'For example active, stopped.'}
        started_at: {type: string, format: date-time}
        last_seen_at: {type: string, format: date-time}
        input_octets: {type: integer}
        output_octets: {type: integer}
        metadata: {type: object, additionalProperties: {type: string}}
        version: {type: string, description: Value for the If-Match header.}
        node_id: {type: string, description: The node that accepted the write.}
        updated_at: {type: string, format: date-time}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    SessionRecordBody:
      type: object
      properties:
        session_id: {type: string, description: Acct-Session-Id.}
        bng_id: {type: string, description: The BNG's NAS-Identifier.}
        nas_port: {type: string}
        circuit_id: {type: string}
        mac: {type: string}
        ip: {type: string}
        state: {type: string, description: 'For example active, stopped.'}
        started_at: {type: string, format: date-time}
        last_seen_at: {type: string, format: date-time}
        input_octets: {type: integer}
        output_octets: {type: integer}
        metadata: {type: object, additionalProperties: {type: string}}

    SessionRecordList:
      type: object
      required: [sessions, count, more, as_of]
      properties:
        sessions: {type: array, items: {$ref: '#/components/schemas/SessionRecord'}}
        count: {type: integer, description: Number of entries in this response.}
        more: {type: boolean, description: Another page follows; pass the last id as "after".}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    StatusResponse:
      type: object
      required: [node_id, cluster_id, version, ready, not_ready_because, nodes, segments, uptime_seconds, warnings,
        moves, warning_details]
      properties:
        node_id: {type: string, description: The responding node.}
        cluster_id: {type: string}
        version: {type: string, description: Software version of the responding node.}
        ready: {type: boolean}
        not_ready_because: {type: array, items: {type: string}}
        nodes: {type: array, items: {$ref: '#/components/schemas/NodeStatus'}}
        segments: {type: array, items: {$ref: '#/components/schemas/SegmentStatus'}, description: 0 is the meta group.}
        uptime_seconds: {type: integer}
        warnings: {type: array, items: {type: string}, description: Node or cluster problems that do not prevent serving.}
        moves: {type: array, items: {$ref: '#/components/schemas/MoveStatus'}}
        warning_details:
          type: array
          items: {$ref: '#/components/schemas/WarningDetail'}
          description: One for each of the warnings.

    SubscriberRecord:
      type: object
      required: [id, version, node_id, updated_at]
      properties:
        id: {type: string, description: Matches the subscriber_id of allocations.}
        name: {type: string}
        contact: {type: string, description: Reference into the customer database.}
        service_plan: {type: string}
        realm: {type: string, description: RADIUS realm.}
        isp_id: {type: string}
        circuit_id: {type: string, description: 'DHCP option 82.1, Agent-Circuit-Id.'}
        remote_id: {type: string, description: 'DHCP option 82.2, Agent-Remote-Id.'}
        mac: {type: string, description: 'Six octets, aa:bb:cc:dd:ee:ff.'}
        status: {type: string, description: 'For example active, suspended.'}
        options:
          type: object
          additionalProperties: {type: string}
          description: 'Passed to the subscriber unchanged, for example dns, mtu.'
        metadata:
          type: object
          additionalProperties: {type: string}
          description: 'User-defined; up to 64 entries, keys up to 64 and values up to 1024 characters.'
        version: {type: string, description: Value for the If-Match header.}
        node_id: {type: string, description: The node that accepted the write.}
        updated_at: {type: string, format: date-time}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    SubscriberRecordBody:
      type: object
      properties:
        name: {type: string}
        contact: {type: string, description: Reference into the customer database.}
        service_plan: {type: string}
        realm: {type: string, description: RADIUS realm.}
        isp_id: {type: string}
        circuit_id: {type: string, description: 'DHCP option 82.1, Agent-Circuit-Id.'}
        remote_id: {type: string, description: 'DHCP option 82.2, Agent-Remote-Id.'}
        mac: {type: string, description: 'Six octets, aa:bb:cc:dd:ee:ff.'}
        status: {type: string, description: 'For example active, suspended.'}
        options:
          type: object
          additionalProperties: {type: string}
          description: 'Passed to the subscriber unchanged, for example dns, mtu.'
        metadata:
          type: object
          additionalProperties: {type: string}
          description: 'User-defined; up to 64 entries, keys up to 64 and values up to 1024 characters.'

    SubscriberRecordList:
      type: object
      required: [subscribers, count, more, as_of]
      properties:
        subscribers: {type: array, items: {$ref: '#/components/schemas/SubscriberRecord'}}
        count: {type: integer, description: Number of entries in this response.}
        more: {type: boolean, description: Another page follows; pass the last id as "after".}
        as_of: {$ref: '#/components/schemas/Freshness', description: Position and staleness of the data that the node read.}

    TenureV1:
      type: object
      required: [ip, prefix, space, pool_id, subscriber_id, alloc_type, from]
      properties:
        ip: {type: string, description: 'The address, or the base address of the prefix, without a length.'}
        prefix: {type: integer, description: 'Prefix length, 32 for an IPv4 address.'}
        space: {type: string, description: Address space (VRF) of the pool.}
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        subscriber_id: {type: string, description: The holder.}
        mac: {type: string, description: 'The holder''s MAC address in lower case with colons, if known.'}
        duid: {type: string, description: 'The holder''s DHCPv6 client identifier in hex, if it has one.'}
        iaid: {type: integer, description: 'The holder''s DHCPv6 identity association, if it has one.'}
        gateway_id: {type: string, description: 'The BNG, if known.'}
        circuit_id: {type: string, description: 'The access circuit, if known.'}
        alloc_type:
          type: string
          enum: [session, sticky, permanent]
          description: Whether the allocation is a lease (session or sticky) or permanent.
        from: {type: string, format: date-time, description: 'Start of the period, inclusive.'}
        to:
          type: string
          format: date-time
          description: 'End of the period, exclusive. Absent while the address is held.'
        reason: {type: string, description: Reason why the allocation ended.}
        reported: {type: boolean, description: Only accounting shows this use; the session had no lease.}

    AddressStatus:
      type: object
      description: The one state of an address that operators see.
      required: [state, cause, bng, until_ms, command]
      properties:
        state: {type: string, description: 'LEASED, RESERVED, WITHHELD, FREE or EXCLUDED.'}
        cause: {type: string, description: 'For RESERVED: RESERVATION, ON_REQUEST or SHARED_RANGE. For WITHHELD: NEW_RANGE, SESSION_TABLES, CLAIM, STRICT_HOLD, QUARANTINE, DECLINE, CONFLICT, or the cause of a suspect address. Otherwise empty.'}
        bng: {type: string, description: 'The BNG for which the address is withheld. Empty if there is none, or the caller may not know it.'}
        until_ms: {type: integer, description: 'Unix milliseconds when the wait ends; 0: it has no known end.'}
        command: {type: string, description: 'Ends the wait, at the risk of duplicate addresses. Empty if no command does.'}

    AddressCounts:
      type: object
      description: Each address or prefix counts in exactly one state, so the four counts add up to the size.
      required: [leased, reserved, withheld, free, used, withheld_for]
      properties:
        leased: {type: integer, description: Including offers.}
        reserved: {type: integer, description: 'Without a lease, but reserved, on request, or in the range of another allocator.'}
        withheld: {type: integer, description: 'Neither leased nor reserved, but no new subscriber can get them now.'}
        free: {type: integer, description: Including the soft holds and the suspect addresses that the pool gives out last.}
        used: {type: number, description: 'Leased and withheld, as a fraction of those and the addresses left for new subscribers; 1: none is left.'}
        withheld_for: {type: array, items: {$ref: '#/components/schemas/AddressWait'}, description: The largest first. At most 8.}

    AddressWait:
      type: object
      description: The addresses of one pool that are withheld for one cause and BNG.
      required: [pool_id, addresses, cause, bng, first_end_ms, last_end_ms, command, summary]
      properties:
        pool_id: {type: string, description: 'A pool, not a pool group.'}
        addresses: {type: integer, description: The addresses or prefixes that wait.}
        cause: {type: string, description: As in AddressStatus.}
        bng: {type: string, description: 'Empty if the wait is for no BNG, or the caller may not know it.'}
        first_end_ms: {type: integer, description: 'Unix milliseconds when the first wait ends; 0: it has no known end.'}
        last_end_ms: {type: integer, description: The same for the last wait.}
        command: {type: string, description: 'Ends the wait, at the risk of duplicate addresses. Empty if no command does.'}
        summary: {type: string, description: 'The same in words, without the command. It may change.'}

    UnitView:
      type: object
      required: [pool_id, space, ip, prefix_length, state, subscriber_id, reserved_for, since_ms, until_ms, why,
        status, suspect_cause, suspect_bng, reserved_until_ms]
      properties:
        pool_id: {type: string, description: The pool that contains the address; never a pool group.}
        space: {type: string, description: Address space (VRF) of the pool.}
        ip: {type: string, description: 'The address, or the base address of the prefix, without a length.'}
        prefix_length: {type: integer, description: '32 for an IPv4 address, the delegated length for IPv6.'}
        state:
          type: string
          description: 'FREE, OFFERED, ACTIVE, HELD, SUSPECT, QUARANTINED, DECLINED, RESERVED or EXCLUDED.'
        subscriber_id: {type: string, description: Current or most recent holder.}
        reserved_for:
          type: string
          description: '"subscriber x", "DUID/IAID x/y" or "MAC x"; empty without a reservation.'
        since_ms: {type: integer, description: 'Unix milliseconds; 0: unknown.'}
        until_ms: {type: integer, description: 'When the state expires; 0: it has no deadline.'}
        why: {type: string, description: One-sentence explanation.}
        status: {$ref: '#/components/schemas/AddressStatus', description: The state that operators see. The field state describes the stored row.}
        suspect_cause: {type: string, description: 'For the state SUSPECT: MISSING_REPORTS, SILENCE_LIMIT, NO_START, PARTIAL_STOP, RESTART, LOST_WRITES, RELEASED, CLAIM_REMAINS, NOT_RENEWED, UNPROVEN_RELEASE, GATEWAY_RELEASED, SILENT_BNG, UNLISTED, UNPROVEN_STOP, STOP_AFTER_OUTAGE or STOP_WITHOUT_CLASS.'}
        suspect_bng: {type: string, description: The BNG whose session may still use a suspect address.}
        reserved_until_ms: {type: integer, description: 'Until then, even a full pool gives a suspect address to no other line. 0 if it is not reserved, and -1 until its BNG has answered.'}

    Verification:
      type: object
      required: [state]
      properties:
        state: {type: string, enum: [none, running, done, failed]}
        progress: {$ref: '#/components/schemas/VerifyProgress'}
        report: {$ref: '#/components/schemas/VerifyReport'}
        error: {type: string, description: Cause of the failure.}
        reason:
          type: string
          enum: [INVALID_FIELD, MESSAGE_TOO_LARGE, NO_SUCH_POOL, NO_SUCH_ALLOCATION, POOL_EXHAUSTED, ADDRESS_TAKEN,
            NOT_ALLOCATABLE, POOL_EXISTS, POOL_OVERLAPS, POOL_IN_USE, POOL_SEALED, REQUEST_ID_REUSED, NO_SUCH_RECORD,
            VERSION_MISMATCH, SUBSCRIBER_LIMIT, ADDRESS_HELD, ADDRESS_QUARANTINED, ADDRESS_DECLINED, ADDRESS_RESERVED,
            POOL_DRAINING, GENERATION_CHANGED, POOL_CHANGED, MEMBERSHIP_REFUSED, NO_LEADER, OVERLOADED, NODE_STARTING,
            OWNER_UNREACHABLE, STALE_READ, OUTCOME_UNKNOWN, WRITE_LOST, UNIMPLEMENTED, NODE_STOPPING,
            SEGMENT_RECOVERING, REALM_TAKEN, INVARIANT_BROKEN, UPGRADE_REQUIRED, RETRY_EXPIRED, NO_SUCH_ROUTE,
            METHOD_NOT_ALLOWED, BAD_REQUEST, UNAUTHENTICATED, PERMISSION_DENIED, RATE_LIMITED, CREDENTIAL_EXISTS,
            CREDENTIAL_REFUSED, UPGRADE_NOT_FINALIZED, UNSAFE_CHANGE]

    VerifyBody:
      type: object
      properties:
        segments:
          type: array
          items: {type: integer, description: Segment number. 0 is the meta group.}
          description: 'Empty: all; 0 is the meta group.'

    VerifyProgress:
      type: object
      required: [audits_done, audits, rows, node_id, segment]
      properties:
        audits_done: {type: integer, description: Replicas audited so far.}
        audits: {type: integer, description: Total replicas to audit.}
        rows: {type: integer, description: Rows read so far.}
        node_id: {type: string, description: Node whose replica was audited last.}
        segment: {type: integer}

    VerifyReport:
      type: object
      required: [clean, complete, audits, comparisons, not_compared, nodes, segments, rows, bytes, index_entries,
        allocator_units, violations, millis]
      properties:
        clean: {type: boolean, description: No violations and no diverging replicas.}
        complete: {type: boolean, description: Every replica was reached.}
        audits: {type: array, items: {$ref: '#/components/schemas/SegmentAudit'}, description: One per replica read.}
        comparisons: {type: array, items: {$ref: '#/components/schemas/CopyComparison'}}
        not_compared: {type: array, items: {$ref: '#/components/schemas/NotCompared'}}
        nodes: {type: integer, description: Nodes audited.}
        segments: {type: integer}
        rows: {type: integer}
        bytes: {type: integer}
        index_entries: {type: integer}
        allocator_units: {type: integer}
        violations: {type: integer}
        millis: {type: integer, description: Duration of the verification in milliseconds.}

    Violation:
      type: object
      required: [kind, detail]
      properties:
        kind: {type: string, description: As in nexus_invariant_violations_total.}
        detail: {type: string}

    WarningDetail:
      type: object
      required: [kind, node_id, message, summary, remedy, critical, unavailable_segments, alerted]
      properties:
        kind: {type: string, description: 'The kind of problem, such as NO_MAJORITY. Releases may add kinds.'}
        node_id: {type: string, description: The node that has the problem; empty if it belongs to no single node.}
        message: {type: string, description: 'The text in StatusResponse.warnings: the summary, and then the remedy.'}
        summary: {type: string, description: 'The problem, without a final period.'}
        remedy: {type: string, description: 'What the operator can do, with each command between backticks. May be empty.'}
        critical: {type: boolean, description: Requests fail because of the problem.}
        unavailable_segments:
          type: array
          items: {type: integer}
          description: The segments that accept no writes because of the problem; 0 is the meta group.
        alerted: {type: boolean, description: The list of alerts reports problems of this kind too.}

    WhoHad:
      type: object
      required: [tenures, reservations, count, truncated, as_of, answered_by]
      properties:
        ip: {type: string, description: The requested address without its port or brackets.}
        zone: {type: string, description: 'The parameter `zone` as a region, `UTC` or an offset.'}
        at: {type: string, format: date-time, description: The parameter `at` in UTC.}
        future: {type: boolean, description: 'With `at`: that time has not come yet, so the entries show the present holder.'}
        time_warnings:
          type: array
          items: {type: string}
          description: 'Doubts about `at`, `from` or `to`, such as an assumed year, or an entry that began or ended within 5 minutes of `at`.'
        tenures:
          type: array
          items: {$ref: '#/components/schemas/TenureV1'}
          description: History entries in chronological order.
        reservations:
          type: array
          items: {$ref: '#/components/schemas/ReservedTimeV1'}
          description: Reservations in chronological order; holders appear only in tenures.
        count: {type: integer, description: Number of entries in `tenures`.}
        truncated: {type: boolean, description: More than 10000 entries matched; query a shorter interval.}
        warnings:
          type: array
          description: The periods in the time range for which the history may be wrong or incomplete.
          items:
            type: object
            required: [kind, pool_id, message]
            properties:
              kind: {type: string, description: 'LOST_WRITES, MISDATED, SUSPECT or RESTORING. Releases may add kinds.'}
              pool_id: {type: string, description: The pool whose history is in doubt.}
              from: {type: string, format: date-time, description: Absent if unknown.}
              to: {type: string, format: date-time, description: Absent while the period lasts.}
              message: {type: string, description: 'The warning in words, which may change.'}
        known_from:
          type: string
          format: date-time
          description: Start of the retained history. An empty result is inconclusive for an earlier time, and before Nexus served the pool.
        as_of:
          type: array
          items: {$ref: '#/components/schemas/AsOf'}
          description: Position and staleness of the data that the node read.
        answered_by: {type: string, description: Id of the responding node.}

    Connectedness:
      type: object
      required: [connected, reasons]
      properties:
        connected: {type: boolean}
        reasons: {type: array, items: {type: string, description: A reason why the node cannot serve every replicated pool.}}
    Writability:
      type: object
      required: [writable, reasons]
      properties:
        writable: {type: boolean}
        reasons: {type: array, items: {type: string, description: A reason why the node cannot write.}}
