// Runs a three-node cluster with TLS and authentication on loopback, set up with `nexus init`.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { request } from "node:https";
import { createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const LAUNCHER = fileURLToPath(new URL("../../../../scripts/nexus", import.meta.url));
const NAMES = ["n1", "n2", "n3"];
const FIRST_PORT = 17500;
const LAST_PORT = 17900;
const PORTS_PER_NODE = 4;
const READY_TIMEOUT_MILLIS = 240_000;
const POLL_INTERVAL_MILLIS = 100;

export class Cluster {
  #dir;
  #environment;
  #adminKey = "";
  /** @type {string[]} */
  #adminOptions = [];
  /** @type {{name: string, url: string, process: import("node:child_process").ChildProcess}[]} */
  nodes = [];

  /** @param {string} dir an empty directory for the configuration, data and logs */
  constructor(dir) {
    this.#dir = dir;
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("NEXUS_"));
    this.#environment = { ...Object.fromEntries(inherited), NEXUS_COMPILER: "quick" };
    process.on("exit", () => this.#signal(this.nodes, "SIGKILL"));
    process.once("SIGTERM", () => process.exit(1)); // by default, the signal would skip the exit handler
  }

  /** Resolves when every node is ready. */
  async start() {
    const base = await freePorts(NAMES.length * PORTS_PER_NODE);
    const ports = NAMES.map((_, i) => base + i * PORTS_PER_NODE);
    await this.#run(["init", "--dir", this.#dir, "--segments", "3", ...NAMES.map((name, i) => `--node=${name}=127.0.0.1:${ports[i]}`)]);
    const profile = join(this.#dir, "admin", "profile.yaml");
    this.#adminKey = /nxk_\w+/.exec(readFileSync(profile, "utf8"))[0];
    this.nodes = NAMES.map((name, i) => ({ name, url: `https://127.0.0.1:${ports[i] + 1}/`, process: this.#serve(name) }));
    this.#environment.NEXUS_PROFILE = profile;
    this.#adminOptions = ["--server", `127.0.0.1:${ports[0]}`, "--timeout", "60"];
    await Promise.all(this.nodes.map((node) => this.#awaitReady(node)));
  }

  /** @param {string} name */
  #serve(name) {
    const log = openSync(join(this.#dir, `${name}.log`), "a");
    const config = join(this.#dir, name, "config.yaml");
    const child = spawn(LAUNCHER, ["serve", "--config", config], { env: this.#environment, stdio: ["ignore", log, log] });
    closeSync(log);
    return child;
  }

  /** @param {Cluster["nodes"][number]} node */
  async #awaitReady(node) {
    const deadline = Date.now() + READY_TIMEOUT_MILLIS;
    while ((await this.#send(node, "GET", "ready").catch(() => null))?.status !== 200) {
      if (node.process.exitCode !== null || Date.now() > deadline) {
        throw new Error(`${node.name} did not become ready:\n${readFileSync(join(this.#dir, `${node.name}.log`), "utf8")}`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MILLIS));
    }
  }

  /**
   * Runs the command line as the admin, and resolves to its standard output.
   *
   * @param {...string} words
   */
  nexus(...words) {
    return this.#run([...words, ...this.#adminOptions]);
  }

  /** @param {string[]} words */
  async #run(words) {
    const { stdout } = await promisify(execFile)(LAUNCHER, words, { env: this.#environment });
    return stdout.trim();
  }

  /**
   * Calls the first node as the admin, and resolves to the JSON response. Repeats a call that the node has rejected as
   * retryable, as it does during an election. After a write, waits until the node's replicas have it, because the page
   * reads them without a consistency token.
   *
   * @param {string} method
   * @param {string} path below /api/v1/
   * @param {object} [body]
   */
  async api(method, path, body) {
    const deadline = Date.now() + READY_TIMEOUT_MILLIS;
    for (;;) {
      const response = await this.#send(this.nodes[0], method, `api/v1/${path}`, body);
      if (response.status < 300) {
        if (method !== "GET") {
          await this.api("GET", "pools?owner=true");
        }
        return JSON.parse(response.text || "{}");
      }
      if (![503, 504].includes(response.status) || Date.now() > deadline) {
        throw new Error(`${method} ${path} returned ${response.status}: ${response.text}`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MILLIS));
    }
  }

  /**
   * @param {{url: string}} node
   * @param {string} method
   * @param {string} path
   * @param {object} [body]
   */
  async #send(node, method, path, body) {
    const headers = { Accept: "application/json", Authorization: `Bearer ${this.#adminKey}` };
    const call = request(node.url + path, { method, headers, ca: readFileSync(join(this.#dir, "ca.crt")) });
    call.end(body && JSON.stringify(body));
    const [response] = await once(call, "response");
    return { status: response.statusCode, text: await text(response) };
  }

  /** Freezes all nodes but the first, which then has no quorum. */
  pauseMajority() {
    this.#signal(this.nodes.slice(1), "SIGSTOP");
  }

  resumeMajority() {
    this.#signal(this.nodes.slice(1), "SIGCONT");
  }

  /**
   * Kills nodes and waits until they have exited.
   *
   * @param {Cluster["nodes"]} nodes
   */
  async kill(nodes = this.nodes) {
    const running = nodes.filter((node) => node.process.exitCode === null && node.process.signalCode === null);
    this.#signal(running, "SIGKILL");
    await Promise.all(running.map((node) => once(node.process, "exit")));
  }

  /**
   * @param {Cluster["nodes"]} nodes
   * @param {NodeJS.Signals} signal
   */
  #signal(nodes, signal) {
    nodes.forEach((node) => node.process.kill(signal));
  }
}

/**
 * Resolves to the first of some consecutive free ports.
 *
 * @param {number} count
 */
async function freePorts(count) {
  for (let base = FIRST_PORT; base < LAST_PORT; base += count) {
    const free = await Promise.all(Array.from({ length: count }, (_, i) => isFree(base + i)));
    if (free.every(Boolean)) {
      return base;
    }
  }
  throw new Error(`No ${count} consecutive ports from ${FIRST_PORT} to ${LAST_PORT} are free.`);
}

/** @param {number} port */
function isFree(port) {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
