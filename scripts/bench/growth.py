#!/usr/bin/env python3
"""Measures how the CPU time of each RPC, route and command grows with the pools and the BNGs, on one node.

The operations come from the .proto files and from the generated references, so a new one is measured without a change here.
The script prints the node's CPU milliseconds for each operation at three sizes, with the largest increase first. It needs Linux
and curl with HTTP/2, and uses four ports from --port on.

The script runs each command as its first example shows it, unless `ARGUMENTS` has others. It leaves out the operations that change the
members or the clock, restore, repair or import data, need credentials or configuration files, send packets to a BNG, or never end;
`SKIPPED` names them. Lists are requested without pages, except by the commands.

The script prints its progress on standard error. It exits with 1 if a call fails or takes more than a minute. A row with an error has
measured a refusal, so give its operation suitable fields in `FIELDS`.
"""
import argparse
import http.client
import json
import os
import re
import shlex
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import unquote, urlencode

ROOT = Path(__file__).resolve().parents[2]
TIMEOUT_SECONDS = 60  # for one call, and for one run of a command
IDLE_SECONDS = 5  # the period at which a node checks its BNGs

# These change the cluster's members or clock, restore or repair data, need credentials or files, send packets to a BNG, never end, or call no node.
# POST /api/v1/verify only starts the work that AuditService/Verify measures.
SKIPPED = re.compile(
    r"(Recovery|RecoveryPeer|Restore|Clock|Credential|Stream|Watch)Service/|/(Join|CreateJoinToken|\w+Node|FinalizeUpgrade|RepairPool|Disconnect)$"
    r"|/(watch|repair)$|POST /api/v1/verify|^nexus (watch|init|cert|key|serve|token|join|drain|leave|remove|clock|upgrade finalize|import|restore"
    r"|segment|demo|bench|archive|completion|help|apply|backup|bng sync-all|pool (share|learn|resume))")
# The order in which an object's operations can succeed. All others come between the third and the fourth.
ORDER = [r"CreatePool|POST /api/v1/pools$|pool create", r"(?i)create|put|offer|POST /api/v1/groups$| set$| add$",
         r"(?i)allocate$|POST /api/v1/allocations$|/Reserve|POST.*reservations", r"(?i)release|decline|unreserve|remove|opt-out",
         r"(?i)delete(?!.*pool)(?<!pool delete)", r"(?i)delete"]

# These end a lease, so each of their calls needs a new one.
ENDS_LEASE = re.compile(r"AllocationService/(Release|Decline)|decline$|POST /release|DELETE /api/v1/allocations|nexus release")

# A call gets these values for those of its fields that it has. {n} is the number of the call, so that each write is a new one.
Fields = dict[str, Any]
SAMPLES: Fields = {"subscriber_id": "user-{n}", "subscriber": "user-{n}", "pool_id": "homes", "pool": "homes"}
SYNC: Fields = {"gateway_id": "bng-0", "process_id": "bench"}
RADIUS: Fields = {"NAS-Identifier": "bng-1", "User-Name": "radius-{n}", "Acct-Session-Id": "{n}"}
NEW_POOL: Fields = {"id": "new-{n}", "cidr": "172.{n}.0/24"}
# The fields of the operations that need others. The last match wins, and None leaves a sample out.
FIELDS: list[tuple[str, Fields]] = [
    (r"/List(Allocations|Blocks|Events|Refusals)|/Stream|GET /api/v1/(allocations|blocks|events|refusals)$", dict.fromkeys(SAMPLES)),
    (r"Sync|/sync", SYNC),
    (r"RequestTable", {"gateway_id": "bng-0"}),
    (r"ReleaseGateway|/gateways/", {"gateway_id": "idle", "gateway": "idle", "pool_id": None}),
    (r"ByIP|WhoHad|(?i:explain)|Disconnect|by-ip|history", dict.fromkeys(SAMPLES) | {"ip": "100.64.0.2"}),
    (r"WhoHad", {"from_ms": 1, "to_ms": int(time.time() + 86_400) * 1000}),
    (r"(?i)collisions", {"all": True}),
    (r"Block|/blocks", {"pool_id": "routed", "id": "routed"}),
    (r"(Bind|Release)Block|(POST|DELETE).*/blocks", {"prefix": "11.{n}.0/24", "gateway_id": "bng-0"}),
    (r"(?i)search", {"text": "jane", "q": "jane", "query": "jane"}),
    (r"KeyspaceService/Get", {"key": "/nexus/pools/homes/config"}),
    (r"KeyspaceService/List|/keys", {"path": "/nexus/pools"}),
    (r"Listing$", {"bng": "bng-1"}),
    (r"ApplyListing", {"step": "NOTE_FAILURE", "failure": "no answer", "period_seconds": 300}),
    (r"GetPool|GetUsage|GetAddressMap|/pools/(?!.*blocks)", {"id": "homes"}),
    (r"/Reserve|/Unreserve|(POST|DELETE).*reservations", {"ip": "100.{n}.9"}),
    (r"CreatePool", {"spec": NEW_POOL}),
    (r"UpdatePool", {"spec": {"id": "new-{n}", "draining": 1}, "fields": ["draining"]}),
    (r"DeletePool|POST /api/v1/pools$|DELETE /api/v1/pools/{id}$", NEW_POOL),
    (r"PATCH", {"id": "new-{n}", "draining": True}),
    (r"Group$|groups", {"id": "group-{n}", "pools": ["new-{n}"]}),
    (r"Isp$|isps/", {"id": "isp-{n}", "isp": {"id": "isp-{n}"}}),
    (r"/(Put|Get|Delete)(Subscriber|Session|Device)|(devices|subscribers)/", {"id": "user-{n}"}
     | {name: {"id": "user-{n}", "subscriber_id": "user-{n}"} for name in ("subscriber", "session", "device")}),
    (r"radius/access", RADIUS),
    (r"radius/accounting", RADIUS | {"Acct-Status-Type": "Start", "Framed-IP-Address": "100.{n}.7"}),
]
# The arguments of the commands whose first example in the reference does not fit this cluster, or cannot be repeated.
ARGUMENTS = {
    "pool create": "new-{n} --cidr 172.{n}.0/24", "pool delete": "new-{n}", "pool dismiss-collisions": "homes --all",
    "isp delete": "acme --force", "group create": "residential new-{n}", "group update": "residential new-{n} homes",
    "allocate": "user-{n} --pool homes", "confirm": "user-{n} --pool homes", "renew": "user-{n} --pool homes", "release": "user-{n} --pool homes",
    "block bind": "11.{n}.0/24 --pool routed --bng bng-0", "block release": "11.{n}.0/24 --pool routed",
    "reservation add": "homes 100.{n}.9 --subscriber reserved-{n}", "reservation remove": "homes 100.{n}.9",
    "bng sync": "bng-3 --apply --complete --every 5m --as-of 1s --file table.txt", "bng opt-out": "bng-3",
    "disconnect": "bng-1-10 --dry-run", "bng request-table": "bng-0", "whohad": "100.64.0.2 --from 2020-01-01T00:00Z", "export": "--to {n}.jsonl",
}


def fields_of(operation: str, number: str) -> Fields:
    fields = dict(SAMPLES)
    for pattern, more in FIELDS:
        fields |= more if re.search(pattern, operation) else {}
    numbered: Fields = json.loads(json.dumps(fields).replace("{n}", number))
    return {name: value for name, value in numbered.items() if value is not None}


def varint(value: int) -> bytes:
    return bytes([value]) if value < 128 else bytes([value & 127 | 128]) + varint(value >> 7)


class Node:
    """One node on loopback, and the three ways to call it. Each call returns the empty string, or else its error."""

    def __init__(self, launcher: str, directory: Path, port: int) -> None:
        self.launcher, self.directory, self.port = launcher, directory, port
        self.protos = re.sub(r"//.*", "", "".join(path.read_text() for path in sorted(ROOT.glob("nexus-api/src/main/protobuf/nexus/v1/*.proto"))))
        self.routes = (ROOT / "docs/reference/routes.md").read_text()
        settings = {f"NEXUS_{name}_ADDR": f"127.0.0.1:{port + offset}" for offset, name in enumerate(("GRPC", "HTTP", "PEER", "RAFT"))}
        # The C2 compiler would use more CPU time than the calls.
        settings |= {"NEXUS_PEER_ID": "n1", "NEXUS_DATA_DIR": str(directory / "n1"), "NEXUS_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
        with open(directory / "n1.log", "wb") as log:
            self.process = subprocess.Popen([launcher, "serve"], env=os.environ | settings, stdout=log, stderr=log)

    def cpu_seconds(self) -> float:
        return time.clock_gettime(~self.process.pid << 3 | 2)  # the clock that clock_getcpuclockid(3) returns

    def encode(self, message: str, fields: Fields) -> bytes:
        """Encodes those of the fields that the Protocol Buffers message has."""
        body = re.split(r"\bmessage ", self.protos.split(f"message {message} {{")[1])[0]
        encoded = b""
        for kind, name, number in re.findall(r"(\w+) (\w+) = (\d+)", body):
            values = fields.get(name, [])
            for value in values if isinstance(values, list) else [values]:
                if isinstance(value, int):
                    encoded += varint(int(number) << 3) + varint(value)
                elif isinstance(value, str) == (kind == "string"):
                    data = value.encode() if isinstance(value, str) else self.encode(kind, value)
                    encoded += varint(int(number) << 3 | 2) + varint(len(data)) + data
        return encoded

    def rpc(self, name: str, request: str, number: str) -> str:
        data = self.encode(request, fields_of(name, number))
        headers = self.directory / "headers"
        subprocess.run(["curl", "-s", "--http2-prior-knowledge", "--noproxy", "*", "-m", str(TIMEOUT_SECONDS), "-D", str(headers),
                        "--data-binary", "@-", "-H", "content-type: application/grpc", "-H", "te: trailers",
                        f"http://127.0.0.1:{self.port}/nexus.v1.{name}"],
                       input=b"\0" + len(data).to_bytes(4, "big") + data, capture_output=True)
        message = re.search(r"grpc-message: (.*)", headers.read_text())
        return "" if "grpc-status: 0" in headers.read_text() else message[1] if message else "no status"

    def http(self, method: str, path: str, body: Fields | None = None) -> str:
        connection = http.client.HTTPConnection("127.0.0.1", self.port + 1, timeout=TIMEOUT_SECONDS)
        connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read()
        connection.close()
        return "" if response.status < 300 else f"{response.status} {text.decode()}"

    def route(self, name: str, section: str, number: str) -> str:
        fields = fields_of(name, number)
        method, path = name.split()
        query = {key: fields[key] for key in re.findall(r"^\| `(\w+)`.* \| query", section, re.M) if key in fields}
        body = None
        if schema := re.search(r"Request body: \[(\w+)\]", section):
            table = self.routes.split(f"\n### {schema[1]}\n")[1].split("\n#")[0]
            body = {key: fields[key] for key in re.findall(r"^\| `(\w+)`", table, re.M) if key in fields and f"{{{key}}}" not in path}
        if "/radius/" in path and method == "POST":
            body = {key: value for key, value in fields.items() if key[0].isupper()}
        path = re.sub(r"{(\w+)}", lambda match: str(fields.get("subscriber_id" if match[1] == "subscriber" else match[1])), path)
        return self.http(method, f"{path}?{urlencode(query)}" if query else path, body)

    def command(self, example: str, number: str = "") -> str:
        done = subprocess.run([self.launcher, *shlex.split(example.replace("{n}", number))[1:], "--server", f"127.0.0.1:{self.port}"],
                              cwd=self.directory, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
        return "" if done.returncode == 0 else f"exit code {done.returncode} {done.stderr}"

    def operations(self) -> Iterator[tuple[str, Callable[[str], str]]]:
        for service, body in re.findall(r"service (\w+) {(.*?)\n}", self.protos, re.S):
            for method, request in re.findall(r"rpc (\w+)\((?:stream )?(\w+)\)", body):
                yield f"{service}/{method}", partial(self.rpc, f"{service}/{method}", request)
        for name, section in re.findall(r"^### ([A-Z]+ /\S*)\n(.*?)(?=^#)", self.routes, re.S | re.M):
            yield name, partial(self.route, name, section)
        commands = (ROOT / "docs/reference/commands.md").read_text()
        names = re.findall(r"^#+ (nexus .*)", commands, re.M)
        for name in (name for name in names if not any(other.startswith(name + " ") for other in names)):
            example = re.search(rf"^{name}( .*)?$", commands, re.M)
            arguments = ARGUMENTS.get(name.removeprefix("nexus "))
            yield name, partial(self.command, f"{name} {arguments}" if arguments else example[0] if example else name)


def grow(node: Node, before: tuple[int, int], size: tuple[int, int]) -> None:
    """Adds pools and BNGs. Each BNG has five sessions in one pool. Every second one synchronizes, and the others use RADIUS."""
    def add_pool(number: int) -> str:
        return node.http("POST", "/api/v1/pools", {"id": f"pool-{number}", "cidr": f"10.{number >> 8}.{number & 255}.0/24"})

    def add_bng(number: int) -> str:
        name, pool = f"bng-{number}", number % size[0]
        if number % 2:
            return "".join(node.http("POST", "/api/v1/radius/accounting", {
                "Acct-Status-Type": "Start", "NAS-Identifier": name, "User-Name": f"{name}-{host}", "Acct-Session-Id": str(host),
                "Framed-IP-Address": f"10.{pool >> 8}.{pool & 255}.{host}"}) for host in range(10, 15))
        return node.http("POST", "/sync", SYNC | {"gateway_id": name}) + "".join(node.http("POST", "/api/v1/allocations", {
            "pool_id": f"pool-{pool}", "subscriber_id": f"{name}-{host}", "gateway_id": name}) for host in range(5))

    with ThreadPoolExecutor(32) as threads:
        for add, numbers in ((add_pool, range(before[0], size[0])), (add_bng, range(before[1], size[1]))):
            for number, error in zip(numbers, threads.map(add, numbers)):
                if error:
                    threads.shutdown(cancel_futures=True)
                    sys.exit(f"bench/growth: {error}")
                if number % 1000 == 999:
                    print(f"        created {number + 1} of {numbers.stop}", file=sys.stderr)


def measure(node: Node, sizes: list[tuple[int, int]], only: str, calls: int) -> bool:
    """Prints the table, and returns whether every operation succeeded."""
    def rank(name: str) -> float:
        return next((index for index, pattern in enumerate(ORDER) if re.search(pattern, name)), 2.5)

    operations = sorted((each for each in node.operations() if re.search(only, each[0]) and not SKIPPED.search(each[0])),
                        key=lambda each: rank(each[0]))
    if error := (node.command("nexus status --wait 60") or node.http("POST", "/api/v1/pools", {"id": "homes", "cidr": "100.64.0.0/10"})
                 or node.http("POST", "/api/v1/allocations", {"pool_id": "homes", "subscriber_id": "jane"})
                 or node.http("POST", "/api/v1/pools", {"id": "routed", "cidr": "11.64.0.0/10", "block_length": 24})):
        sys.exit(f"bench/growth: {error}")
    (node.directory / "table.txt").write_text("".join(f"10.0.3.{host}\n" for host in range(10, 15)))  # the sessions of bng-3
    millis: dict[str, list[float]] = {name: [] for name, _ in operations}
    errors: dict[str, str] = {}
    start = time.monotonic()
    stages = [sizes[0], *sizes]  # The first one warms the node up, and its figures are dropped.
    for stage, size in enumerate(stages):
        grow(node, stages[stage - 1] if stage else (0, 0), size)
        time.sleep(IDLE_SECONDS)
        began = node.cpu_seconds()
        time.sleep(IDLE_SECONDS)
        idle = (node.cpu_seconds() - began) / IDLE_SECONDS
        millis.setdefault("one idle second", []).append(1000 * idle)
        print(f"{time.monotonic() - start:4.0f} s  {size[0]} pools and {size[1]} BNGs, one idle second: {1000 * idle:.1f} ms", file=sys.stderr)
        for name, call in operations:
            if stage == 0 and name.startswith("nexus"):
                millis[name].append(0)  # A command is slow to start, and its calls are warmed up as RPCs.
                continue
            # The RPCs, the routes, the routes without a version and the commands each work on their own objects.
            family = 0 if "Service/" in name else 1 if "/api/" in name else 2 if "/" in name else 3
            samples = []
            for count in range(1 if name.startswith("nexus") else calls):
                number = f"{70 + 4 * stage + family}.{count}"
                if ENDS_LEASE.search(name):
                    node.http("POST", "/api/v1/allocations", {"pool_id": "homes", "subscriber_id": f"user-{number}"})
                cpu, wall = node.cpu_seconds(), time.monotonic()
                try:
                    error = call(number)
                except (OSError, subprocess.TimeoutExpired) as failure:
                    error = str(failure)
                samples.append(max(0, node.cpu_seconds() - cpu - idle * (time.monotonic() - wall)))
                if error:
                    errors.setdefault(name, " ".join(unquote(error).split())[:200])
                    break
            millis[name].append(1000 * statistics.median(samples))
            print(f"{time.monotonic() - start:4.0f} s  {name}: {millis[name][-1]:.1f} ms  {errors.get(name, '')}", file=sys.stderr)
    print(f"{'pools / BNGs':<50}" + "".join(f"{f'{pools} / {bngs}':>13}" for pools, bngs in sizes) + "  first error")
    for name, row in sorted(millis.items(), key=lambda each: each[1][1] - max(each[1][1:])):
        print(f"{name:<50}" + "".join(f"{each:13.1f}" for each in row[1:]) + f"  {errors.get(name, '')}")
    return not errors


def size_of(text: str) -> tuple[int, int]:
    pools, bngs = text.split("/")
    return int(pools), int(bngs)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sizes", type=size_of, nargs="+", default=[(100, 20), (10_000, 20), (10_000, 500)], metavar="POOLS/BNGS",
                        help="the sizes, in increasing order (default: 100/20 10000/20 10000/500)")
    parser.add_argument("--only", default="", metavar="REGEX", help="measure only the operations whose names match")
    parser.add_argument("--calls", type=int, default=5, choices=range(1, 256), metavar="N", help="the calls of each RPC and route (default: 5)")
    parser.add_argument("--launcher", default=str(ROOT / "scripts/nexus"), help="the nexus command to measure")
    parser.add_argument("--port", type=int, default=9820)
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(128 + number))  # so that the node is stopped
    with tempfile.TemporaryDirectory() as directory:
        node = Node(os.path.abspath(options.launcher), Path(directory), options.port)
        try:
            sys.exit(0 if measure(node, options.sizes, options.only, options.calls) else 1)
        finally:
            node.process.kill()
            node.process.wait()


if __name__ == "__main__":
    main()
