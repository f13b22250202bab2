// Holds a permit of a Semaphore through `kondctl semaphore hold --stdio`. Needs Node.js 26 or later, on Linux.
// docs/sdk/any-language.md shows its use, and docs/stdio.md has the events.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";

export const BUSY = 3, TIMEOUT = 124, LOST = 125;

export class PermitError extends Error {
  /** @param {string} message @param {number} exitCode one of kondctl's exit codes */
  constructor(message, exitCode) {
    super(message);
    this.exitCode = exitCode;
  }
}

/**
 * @typedef {object} Permit
 * @property {string} token the fencing token. Compare it as a BigInt: a Number rounds its 19 digits
 * @property {() => Promise<void>} check rejects if the permit is lost. Await it before each step of the work
 * @property {AbortSignal} signal aborts if the permit is lost. Pass it to steps that take long
 */

// CLOCK_BOOTTIME. Unlike performance.now(), it counts while the machine is suspended.
const uptime = () => parseFloat(readFileSync("/proc/uptime", "ascii"));

/**
 * Acquires a permit, awaits `work`, and releases the permit. Rejects with a PermitError if it is refused or lost.
 * @template T
 * @param {string[]} args the Semaphore's name, and flags such as --wait
 * @param {(permit: Permit) => Promise<T>} work
 */
export async function withPermit(args, work) {
  const kondctl = spawn("kondctl", ["semaphore", "hold", "--stdio", `--parent-pid=${process.pid}`, ...args], {
    env: { ...process.env, PATH: `${process.env.PATH || "/usr/bin"}:/konductor/bin` },
    stdio: ["pipe", "pipe", "inherit"],
    detached: true, // keeps Ctrl-C and Ctrl-Z from kondctl
  });
  await once(kondctl, "spawn");

  let stopAt = 0, reason = "kondctl has exited, and holds no permit; see its stderr";
  // Seconds that uptime() is behind kondctl's clock: Linux rounds down, and LXCFS counts from the container's start.
  let lag = 0.01;
  const loss = new AbortController();
  const lose = (/** @type {string} */ why) => loss.abort(new PermitError(why, LOST));
  const exited = once(kondctl, "close").then(([code]) => code).finally(() => lose(reason));

  async function check() {
    await nextTurn();
    await nextTurn(); // between two turns Node.js reads the pipe, even if the work never waits for I/O
    if (uptime() + lag >= stopAt) await sleep(200); // a renewal may be on its way
    if (uptime() + lag >= stopAt) lose("kondctl has not renewed the permit in time");
    loss.signal.throwIfAborted();
  }

  /** @type {string} */
  const token = await new Promise((resolve, reject) => {
    createInterface(kondctl.stdout).on("line", (line) => {
      const event = JSON.parse(line);
      lag = Math.max(lag, event.now - uptime());
      if (event.event === "granted" || event.event === "renewed") stopAt = event.stopAt;
      if (event.event === "granted") resolve(event.tokenString);
      if (event.event === "revoking" || event.event === "lost") lose(event.message);
      if (event.event === "ended") reason = event.message || reason;
    });
    exited.then((code) => reject(new PermitError(reason, code || 1)), reject);
  });

  // A frozen kondctl reports no loss.
  const watchdog = setInterval(() => check().catch((error) => loss.abort(error)), 100);
  try {
    if (!token) throw new PermitError("kondctl prints no tokenString; install 0.5 or later", 1);
    await check();
    // If the permit is lost, the last check replaces the work's result or its AbortError.
    return await Promise.resolve({ token, check, signal: loss.signal }).then(work).finally(check);
  } finally {
    clearInterval(watchdog);
    lose("the permit is released"); // stops what the work has left running
    kondctl.stdin.destroy(); // only now kondctl releases the permit
    await exited;
  }
}
