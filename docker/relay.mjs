// @ts-check
// Delays TCP connections. Like a slow network, it never changes them: each side receives exactly the bytes that the
// other sent, in order, and then the end or reset that followed them. If a side dies in between, the other receives only
// the first part of these bytes.
import { createServer, Socket } from 'node:net';

/**
 * @typedef {{ meanMs: number, jitterMs: number }} Delay
 * @typedef {object} Route Connections to `listenPort` are relayed to `host:port`.
 * @property {number} listenPort
 * @property {string} host
 * @property {number} port
 * @property {Delay} out Delay of the bytes to `host`.
 * @property {Delay} back Delay of the bytes from `host`.
 */

/** Most delayed bytes in one direction of a connection. Beyond it, the sender has to wait. */
const MAX_BYTES_UNDER_WAY = 4_000_000;
/** Longest time that a reset waits for a slow reader to take the bytes before it. */
const RESET_PATIENCE_MS = 1000;

/** A socket with a buffer this small stops after each chunk that it reads; see `Way`. */
const ONE_PIECE = { allowHalfOpen: true, highWaterMark: 1 };

const NO_DELAY = { meanMs: 0, jitterMs: 0 };

export class Relay {
  /** By `listenPort`. @type {Map<number, Route>} */
  #routes = new Map();
  /** Accepted connections whose attempt to connect is still delayed. @type {Set<Socket>} */
  #unopened = new Set();

  /**
   * Sets the delays of new and open connections. A connection whose route is not in `routes` continues without delay.
   *
   * @param {readonly Route[]} routes
   */
  async setRoutes(routes) {
    for (const [port, route] of this.#routes) this.#routes.set(port, { ...route, out: NO_DELAY, back: NO_DELAY });
    const added = routes.filter(({ listenPort }) => !this.#routes.has(listenPort));
    for (const route of routes) this.#routes.set(route.listenPort, route);
    await Promise.all(added.map(({ listenPort }) => this.#listen(listenPort)));
  }

  /** Drops the connections that no peer has seen yet, as if their first packet were lost. */
  dropUnopened() {
    for (const near of this.#unopened) near.destroy();
    this.#unopened.clear();
  }

  /** @param {number} port */
  #listen(port) {
    const server = createServer({ ...ONE_PIECE, noDelay: true }, (near) => this.#relay(near, port));
    // Listens on the loopback address, because iptables redirects the server's connections to it.
    return new Promise((resolve, reject) => {
      server.on('error', reject).listen(port, '127.0.0.1', () => resolve(undefined));
    });
  }

  /**
   * @param {Socket} near
   * @param {number} port
   */
  #relay(near, port) {
    const route = () => /** @type {Route} */ (this.#routes.get(port));
    const far = new Socket(ONE_PIECE).setNoDelay(true);
    const out = new Way(near, far, () => drawDelayMs(route().out));
    new Way(far, near, () => drawDelayMs(route().back));
    // The connection attempt is delayed, too.
    this.#unopened.add(near);
    out.add(() => (this.#unopened.delete(near) ? far.connect(route()) : far.destroy()));
  }
}

/** @param {Delay} delay */
function drawDelayMs({ meanMs, jitterMs }) {
  return Math.max(0, meanMs + (Math.random() * 2 - 1) * jitterMs);
}

/**
 * One direction of a connection: repeats at `target` what happened at `source`, later and in the same order. All chunks
 * share one queue and one timer, because with separate timers they could overtake each other.
 */
class Way {
  /** @type {{ dueMs: number, bytes: number, act: () => void }[]} */
  #underWay = [];
  #bytesUnderWay = 0;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;

  /**
   * @param {Socket} source a socket that stops reading after each chunk
   * @param {Socket} target
   * @param {() => number} drawDelayMs called for each chunk, so that changes affect open connections
   */
  constructor(source, target, drawDelayMs) {
    this.source = source;
    this.target = target;
    this.drawDelayMs = drawDelayMs;
    // Read in a later turn of the event loop: within this one, libuv would report a reset that follows the bytes as an
    // orderly end.
    source.on('readable', () => setImmediate(() => this.#take()));
    source.on('end', () => this.add(() => target.end()));
    source.on('error', () => this.add(() => resetAfterBytes(target)));
    target.on('drain', () => this.#deliver());
    target.on('close', () => this.#deliver());
  }

  /**
   * @param {() => void} act
   * @param {number} [bytes]
   */
  add(act, bytes = 0) {
    const previousMs = this.#underWay.at(-1)?.dueMs ?? 0;
    this.#underWay.push({ dueMs: Math.max(previousMs, performance.now() + this.drawDelayMs()), bytes, act });
    this.#bytesUnderWay += bytes;
    if (this.#timer === undefined) this.#deliver();
  }

  #take() {
    while (this.#bytesUnderWay < MAX_BYTES_UNDER_WAY) {
      const piece = this.source.read();
      if (piece === null) break;
      this.add(() => !this.target.destroyed && this.target.write(piece), piece.length);
    }
  }

  /** Performs the actions that are due, unless the target's buffer is full. A destroyed target discards everything. */
  #deliver() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const wasFull = this.#bytesUnderWay >= MAX_BYTES_UNDER_WAY;
    for (let next = this.#underWay[0]; next && !this.target.writableNeedDrain; next = this.#underWay[0]) {
      const restMs = next.dueMs - performance.now();
      if (restMs > 0) {
        this.#timer = setTimeout(() => this.#deliver(), Math.ceil(restMs));
        break;
      }
      this.#underWay.shift();
      this.#bytesUnderWay -= next.bytes;
      next.act();
    }
    if (wasFull) this.#take();
  }
}

/**
 * Resets the connection after the bytes before the reset are sent, because a reset discards unsent bytes.
 *
 * @param {Socket} socket
 */
function resetAfterBytes(socket) {
  if (socket.destroyed) return;
  const reset = () => {
    clearTimeout(patience);
    // A socket that is sending its end cannot be reset.
    if (socket.writableEnded && !socket.writableFinished) socket.destroy();
    else socket.resetAndDestroy();
  };
  const patience = setTimeout(reset, RESET_PATIENCE_MS);
  if (socket.writableFinished) reset();
  else if (socket.writableEnded) socket.once('finish', reset);
  else socket.write(Buffer.alloc(0), reset);
}
