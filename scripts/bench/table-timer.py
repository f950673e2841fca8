#!/usr/bin/env python3
"""Measures `nexus bng sync-all` for a fleet in which each BNG has its own pool, on three nodes that are sized for 2 GB each.

Subscribers log in at an even rate throughout. The script prints their latency on the quiet cluster, and then one row for each
run of the timer's command. It fails if a run or a login fails. It needs Linux, and uses twelve ports from --port on.
"""
import argparse
import http.client
import json
import os
import resource
import signal
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

NODES = 3
SESSIONS_PER_BNG_MAX = 900
LOGINS_PER_SECOND = 20
LOGIN_NAMES_PER_POOL = 50


def address(bng: int, host: int) -> str:
    number = bng * 1024 + host
    return f"10.{number >> 16}.{number >> 8 & 255}.{number & 255}"


class Cluster:
    """Three nodes on loopback."""

    def __init__(self, launcher: str, directory: Path, port: int) -> None:
        self.launcher = launcher
        self.ports = [port + 4 * node for node in range(NODES)]
        self.nodes = [self.start(directory, node) for node in range(NODES)]

    def start(self, directory: Path, node: int) -> subprocess.Popen[bytes]:
        grpc, web, peer, raft = (f"127.0.0.1:{self.ports[node] + offset}" for offset in range(4))
        # The launcher sizes a node for its share of the machine's memory.
        share = max(1, round(os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**31))
        settings = {"NEXUS_PEER_ID": f"n{node + 1}", "NEXUS_DATA_DIR": str(directory / f"n{node + 1}"),
                    "NEXUS_GRPC_ADDR": grpc, "NEXUS_HTTP_ADDR": web, "NEXUS_PEER_ADDR": peer, "NEXUS_RAFT_ADDR": raft,
                    "NEXUS_PEERS": ",".join(f"127.0.0.1:{port + 2}" for port in self.ports),
                    "NEXUS_NODES_PER_MACHINE": str(share)}
        with open(directory / f"n{node + 1}.log", "wb") as log:
            return subprocess.Popen([self.launcher, "serve"], env=os.environ | settings, stdout=log, stderr=log)

    def nexus(self, *arguments: str) -> None:
        servers = ",".join(f"127.0.0.1:{port}" for port in self.ports)
        done = subprocess.run([self.launcher, *arguments, "--server", servers], capture_output=True, text=True)
        if done.returncode != 0:
            lines = [line for line in (done.stdout + done.stderr).splitlines() if ": ok: " not in line]
            sys.exit(f"bench/table-timer: nexus {' '.join(arguments)} exited with {done.returncode}:\n" + "\n".join(lines[:5]))

    def connect(self, number: int) -> http.client.HTTPConnection:
        return http.client.HTTPConnection("127.0.0.1", self.ports[number % NODES] + 1, timeout=30)

    def commands(self) -> int:
        """Returns how many commands of clients the nodes have sent to Raft groups."""
        total = 0.0
        for node in range(NODES):
            connection = self.connect(node)
            connection.request("GET", "/metrics")
            lines = connection.getresponse().read().decode().splitlines()
            total += sum(float(line.split()[-1]) for line in lines if line.startswith("nexus_consensus_routed_total"))
        return int(total)

    def cpu_seconds(self) -> float:
        fields = [Path(f"/proc/{node.pid}/stat").read_text().split() for node in self.nodes]
        return sum(int(each[13]) + int(each[14]) for each in fields) / os.sysconf("SC_CLK_TCK")

    def stop(self) -> None:
        for node in self.nodes:
            node.kill()
            node.wait()


def post(connection: http.client.HTTPConnection, path: str, attributes: dict[str, str]) -> tuple[int, bytes]:
    connection.request("POST", f"/api/v1/radius/{path}", json.dumps(attributes), {"Content-Type": "application/json"})
    response = connection.getresponse()
    return response.status, response.read()


def start_sessions(cluster: Cluster, directory: Path, bng: int, count: int) -> None:
    """Sends a Start for each session of the BNG, and writes its table."""
    connection = cluster.connect(bng)
    sessions = {f"user{bng}-{host}": address(bng, host) for host in range(100, 100 + count)}
    for user, ip in sessions.items():
        start = {"Acct-Status-Type": "Start", "NAS-Identifier": f"bng-{bng}", "NAS-IP-Address": f"198.18.{bng >> 8}.{bng & 255}",
                 "User-Name": user, "Acct-Session-Id": user, "Framed-IP-Address": ip}
        status, body = post(connection, "accounting", start)
        if status != 204:
            sys.exit(f"bench/table-timer: a Start got {status} {body!r}")
    (directory / f"table-{bng}").write_text("username,ip\n" + "".join(f"{user},{ip}\n" for user, ip in sessions.items()))


class Logins:
    """Logs subscribers of a further BNG in to all pools. A login's latency runs from the time at which it was due."""

    def __init__(self, cluster: Cluster, pools: int) -> None:
        self.cluster = cluster
        self.pools = pools
        self.results: list[tuple[float, bool]] = []
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        began = time.monotonic()
        for number in range(sys.maxsize):
            due = began + number / LOGINS_PER_SECOND
            time.sleep(max(0, due - time.monotonic()))
            threading.Thread(target=self.log_in, args=(number, due), daemon=True).start()

    def log_in(self, number: int, due: float) -> None:
        line = number % (self.pools * LOGIN_NAMES_PER_POOL)
        request = {"NAS-Identifier": "bng-logins", "User-Name": f"login{line}", "NAS-Port-Id": f"port{line}"}
        try:
            status, body = post(self.cluster.connect(number), f"access?pool_id=pool-{line % self.pools}", request)
            accepted = status == 200 and b"Framed-IP-Address" in body
        except OSError:
            accepted = False
        self.results.append((time.monotonic() - due, accepted))

    def take(self) -> list[tuple[float, bool]]:
        taken, self.results = self.results, []
        return taken


def measure(label: str, cluster: Cluster, logins: Logins, config: Path | None) -> None:
    """Prints one row, for a run of the timer's command or, without its file, for ten quiet seconds."""
    commands, nodes_cpu, command_cpu = cluster.commands(), cluster.cpu_seconds(), sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    logins.take()
    began = time.monotonic()
    if config is None:
        time.sleep(10)
    else:
        cluster.nexus("bng", "sync-all", "--config", str(config))
    seconds = time.monotonic() - began
    results = sorted(logins.take())
    failed = sum(not accepted for _, accepted in results)
    median, tail = (1000 * results[int(share * len(results))][0] for share in (0.5, 0.99))
    print(f"{label:<12}{seconds:8.1f}{sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - command_cpu:13.1f}"
          f"{cluster.cpu_seconds() - nodes_cpu:11.1f}{max(0, cluster.commands() - commands - len(results)):10d}"
          f"{len(results):8d}{failed:8d}{median:11.1f}{tail:8.0f}", flush=True)
    if failed:
        sys.exit("bench/table-timer: a login has failed")


def run(cluster: Cluster, directory: Path, bngs: int, sessions: int) -> None:
    cluster.nexus("status", "--wait", "120")
    pools = [{"id": f"pool-{bng}", "cidr": f"{address(bng, 0)}/22", "default_ttl_seconds": 86_400} for bng in range(bngs)]
    (directory / "pools.yaml").write_text(json.dumps({"pools": pools}))
    cluster.nexus("apply", "--file", str(directory / "pools.yaml"), "--timeout", "60")
    with ThreadPoolExecutor(64) as threads:
        list(threads.map(lambda bng: start_sessions(cluster, directory, bng, sessions // bngs), range(bngs)))
    entries = [{"name": f"bng-{bng}", "command": ["cat", str(directory / f"table-{bng}")]} for bng in range(bngs)]
    config = directory / "bngs.yaml"
    config.write_text(json.dumps({"period": "5m", "bngs": entries}))

    logins = Logins(cluster, bngs)
    time.sleep(10)  # The first logins wait for the JIT compiler.
    print("             seconds  command CPU  nodes CPU  commands  logins  failed  median ms  p99 ms")
    measure("quiet", cluster, logins, None)
    for label in ("first table", "run 1", "run 2", "run 3"):
        measure(label, cluster, logins, config)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bngs", type=int, default=500, help="the number of BNGs, and of pools (default: 500)")
    parser.add_argument("--sessions", type=int, default=200_000, help="the sessions of all BNGs together (default: 200000)")
    parser.add_argument("--launcher", default=str(Path(__file__).resolve().parents[1] / "nexus"), help="the nexus command to measure")
    parser.add_argument("--port", type=int, default=9800)
    options = parser.parse_args()
    if not 1 <= options.bngs <= options.sessions <= options.bngs * SESSIONS_PER_BNG_MAX:
        parser.error(f"each BNG needs from 1 to {SESSIONS_PER_BNG_MAX} sessions")
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(128 + number))  # so that the nodes are stopped
    with tempfile.TemporaryDirectory() as directory:
        cluster = Cluster(options.launcher, Path(directory), options.port)
        try:
            run(cluster, Path(directory), options.bngs, options.sessions)
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
