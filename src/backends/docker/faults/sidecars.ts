import { setTimeout as wait } from 'node:timers/promises';
import { z } from 'zod';
import { AssayError } from '../../../core/kernel/errors.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Requests } from '../../../core/ports/requests.js';
import { SERVER_UID } from '../containers/sidecar-contract.js';
import type { Engine } from '../engine/engine.js';

export interface LinkDelay {
  readonly meanMs: number;
  readonly jitterMs: number;
}

/** One relayed route: connections to `host:port` go to `listenPort` instead and are delayed in both directions. */
export interface RelayRoute {
  readonly listenPort: number;
  readonly host: string;
  readonly port: number;
  /** Delay towards the peer. */
  readonly out: LinkDelay;
  /** Delay from the peer, on the same connections. */
  readonly back: LinkDelay;
}

/**
 * Pause between two reads of the datagram counts. If no datagram arrives during it, none is taken to be still in
 * flight.
 */
const COUNT_PAUSE_MS = 30;
const MAX_COUNT_READS = 50;

const clockSchema = z.object({ wallMs: z.number() });
const countsSchema = z.record(z.string(), z.number());
type Counts = z.output<typeof countsSchema>;
const roundTripsSchema = z.record(z.string(), z.number().nullable());

/** Client of the sidecars' control ports; see docker/sidecar.mjs. */
export class SidecarClient {
  private probes = 0;

  constructor(
    private readonly engine: Engine,
    /** Requests to the control ports. */
    private readonly requests: Requests,
    private readonly containerOf: (node: NodeId) => string,
  ) {}

  /** Sets the routes that the relay delays. Its open connections stay, and get the new delays. */
  async setRoutes(node: NodeId, routes: readonly RelayRoute[]): Promise<void> {
    await this.call(node, 'POST', '/routes', { routes });
  }

  /** Makes the relay drop the connections that it has accepted but not opened yet. */
  async dropUnopened(node: NodeId): Promise<void> {
    await this.call(node, 'POST', '/drop-unopened');
  }

  /** The wall clock of the engine's machine, rounded up to milliseconds. */
  async wallUs(node: NodeId): Promise<Micros> {
    return 1000 * (clockSchema.parse(await this.call(node, 'GET', '/clock')).wallMs + 1);
  }

  async listens(node: NodeId, port: number): Promise<boolean> {
    return (await this.call(node, 'GET', `/listens?port=${port}`)) === true;
  }

  /** Syncs a small file to the machine's disk. No fault slows this down. */
  async sync(node: NodeId): Promise<void> {
    await this.call(node, 'POST', '/sync');
  }

  /**
   * Sends `count` datagrams over each link and counts the arrivals, in the order of `links`. Datagrams test one
   * direction at a time; a TCP connection needs both.
   */
  async countDatagrams(links: readonly { from: NodeId; to: NodeId }[], count: number): Promise<number[]> {
    const nonce = String(++this.probes);
    const senders = [...new Set(links.map(({ from }) => from))];
    const receivers = [...new Set(links.map(({ to }) => to))];
    await Promise.all(
      senders.map((from) => {
        const hosts = links.filter((link) => link.from === from).map(({ to }) => to);
        return this.call(from, 'POST', '/datagrams', { from, nonce, count, hosts });
      }),
    );
    const latest = await this.stableCounts(receivers, nonce);
    return links.map(({ from, to }) => latest.get(to)?.[from] ?? 0);
  }

  /** Reads the receivers' counts until they stop changing: a busy machine receives slowly. */
  private async stableCounts(receivers: readonly NodeId[], nonce: string): Promise<ReadonlyMap<NodeId, Counts>> {
    const read = async () =>
      new Map(
        await Promise.all(
          receivers.map(async (node): Promise<[NodeId, Counts]> => {
            return [node, countsSchema.parse(await this.call(node, 'GET', `/datagrams?nonce=${nonce}`))];
          }),
        ),
      );
    let latest = await read();
    for (let reads = 0; reads < MAX_COUNT_READS; reads++) {
      await wait(COUNT_PAUSE_MS);
      const before = latest;
      latest = await read();
      if (total(before) === total(latest)) break;
    }
    return latest;
  }

  /**
   * Round-trip times of one byte to each peer on a new connection, in milliseconds; null if the byte did not come back.
   */
  async roundTripsMs(
    node: NodeId,
    peers: readonly NodeId[],
    timeoutMs: number,
  ): Promise<Readonly<Record<NodeId, number | null>>> {
    // Runs as the server's user, because iptables does not redirect the connections of the relay's user.
    const { exitCode, output } = await this.engine.execute(this.containerOf(node), String(SERVER_UID), [
      'node',
      '/assay/sidecar.mjs',
      'round-trip',
      String(timeoutMs),
      ...peers,
    ]);
    if (exitCode !== 0) throw new AssayError('harness', `The round-trip measurement of ${node} failed: ${output}`);
    return roundTripsSchema.parse(JSON.parse(output));
  }

  private async call(node: NodeId, method: 'GET' | 'POST', path: string, body?: unknown): Promise<unknown> {
    const reply = await this.requests.request(node, { method, path, body, timeoutMs: 10_000 });
    if (reply.kind === 'answered' && reply.status < 300) return reply.body;
    const detail = reply.kind === 'answered' ? `status ${reply.status} ${JSON.stringify(reply.body)}` : reply.error;
    throw new AssayError('harness', `The sidecar of ${node} did not answer ${method} ${path}: ${detail}`);
  }
}

function total(counts: ReadonlyMap<NodeId, Counts>): number {
  return [...counts.values()].flatMap(Object.values<number>).reduce((sum, count) => sum + count, 0);
}
