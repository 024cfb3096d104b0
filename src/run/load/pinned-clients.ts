import type { Client } from '../../core/contracts/system.js';
import type { Operation, ProcessId } from '../../core/history/events.js';
import { onlyReads } from '../../core/history/only-reads.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { sleep } from '../../core/ports/clock.js';
import { countClientProcesses, type RunOptions } from '../../results/store/run-record.js';
import { ClientLoad, type ClientLoadContext } from './client-load.js';

/**
 * The pinned clients together add this fraction of the run's rate. `GAP_US` limits each team to between one and ten
 * requests a second.
 */
const SHARE = 0.25;
const GAP_US = { least: 100_000, most: 1_000_000 } as const;

/** How long to wait for requests to reach the socket of a paused node. */
const ARRIVAL_US = usFromMs(150);

/** How many operations are drawn at most to find a read. */
const MOST_DRAWS = 6;

const TICK_US = usFromMs(25);

interface NodeClientsContext extends Pick<ClientLoadContext, 'clock' | 'recorder' | 'onOutcome' | 'combined'> {
  readonly options: RunOptions;
  readonly nodes: readonly NodeId[];
  readonly newClient: (process: ProcessId, home: NodeId) => Client;
  readonly draw: () => Operation;
  /** Tells the workload that a drawn operation was not invoked. */
  readonly skip: (operation: Operation) => void;
}

/** A group of clients that are pinned to one node: its readers, or its other clients. */
interface Team {
  readonly node: NodeId;
  readonly prefersReads: boolean;
  readonly size: number;
  readonly load: ClientLoad;
  askedUs: Micros;
}

/**
 * Clients that are pinned to one node. Ordinary clients soon leave a node that is deposed, cut off or paused, and so
 * never see what it answers.
 *
 * - Half of a node's clients read, so that updates which wait for a majority do not block them all.
 * - While a request is stuck, the team spreads its further requests over the timeout, so that one client is always
 *   free.
 * - While the node is paused, its readers send nothing and keep their connections. They all send a read just before
 *   the node resumes, when its state is most stale.
 */
export class PinnedClients {
  private readonly teams: Team[] = [];
  private readonly paused = new Set<NodeId>();
  private hasReads = false;
  private isOver = false;

  constructor(private readonly context: NodeClientsContext) {
    const { options, nodes, clock, recorder, onOutcome, combined } = context;
    const { nodeClients = 0, operationTimeoutMs } = options;
    const readers = Math.floor(nodeClients / 2);
    let first = options.concurrency;
    for (const node of nodes) {
      for (const [index, size] of [nodeClients - readers, readers].entries()) {
        if (size === 0) continue;
        const load = new ClientLoad({
          clock,
          recorder,
          onOutcome,
          combined,
          operationTimeoutMs,
          concurrency: size,
          processes: { first, all: countClientProcesses(options) },
          newClient: (process) => context.newClient(process, node),
        });
        this.teams.push({ node, prefersReads: index === 1, size, load, askedUs: clock.nowUs() });
        first += size;
      }
    }
  }

  /** Invokes operations until {@link stop}. */
  start(): void {
    const { clock, options } = this.context;
    const wishedUs = (1e6 * this.teams.length) / (SHARE * options.rate);
    const gapUs = Math.min(GAP_US.most, Math.max(GAP_US.least, wishedUs));
    const tick = (): void => {
      if (this.isOver) return;
      for (const team of this.teams) {
        const { node, prefersReads, size, load, askedUs } = team;
        const spreadUs = load.outstanding > 0 ? usFromMs(options.operationTimeoutMs) / size : 0;
        const isHeldBack = prefersReads && this.paused.has(node);
        if (!isHeldBack && clock.nowUs() - askedUs >= Math.max(gapUs, spreadUs)) this.ask(team);
      }
      clock.setTimer(TICK_US, tick);
    };
    tick();
  }

  beforePause(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.paused.add(node);
  }

  /** Sends requests to the paused nodes, and resolves once those are queued there. */
  async beforeResume(nodes: readonly NodeId[]): Promise<void> {
    for (const node of nodes) this.paused.delete(node);
    if (this.isOver) return;
    for (const team of this.teams.filter(({ node, prefersReads }) => prefersReads && nodes.includes(node))) {
      for (let free = team.size - team.load.outstanding; free > 0; free--) this.ask(team);
    }
    await sleep(this.context.clock, ARRIVAL_US);
  }

  expireOverdue(): void {
    for (const { load } of this.teams) load.expireOverdue();
  }

  /** Invokes no further operation, and waits until none is outstanding. */
  async stop(): Promise<void> {
    this.isOver = true;
    await Promise.all(this.teams.map(({ load }) => load.stop()));
  }

  close(): void {
    this.isOver = true;
    for (const { load } of this.teams) load.close();
  }

  private ask(team: Team): void {
    if (!team.load.hasIdleProcess) return;
    team.askedUs = this.context.clock.nowUs();
    team.load.invokeNow(this.drawFor(team));
  }

  private drawFor({ prefersReads }: Team): Operation {
    for (let draws = 1; ; draws++) {
      const operation = this.context.draw();
      const isRead = onlyReads(operation);
      this.hasReads ||= isRead;
      if (isRead || !prefersReads || !this.hasReads || draws === MOST_DRAWS) return operation;
      this.context.skip(operation);
    }
  }
}
