import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import { type Clock, sleep } from '../../core/ports/clock.js';
import type { Fault, Link } from '../../core/ports/faults.js';
import { originalOf } from '../../core/ports/traitors.js';
import type { RunOptions } from '../../results/store/run-record.js';
import type { ClientLoad } from '../load/client-load.js';

const POLL_US = usFromMs(50);

/** The longest wait for a peer, in timeouts of an operation. */
const PATIENCE = 3;

/** After the last peer has spoken, the nodes get this `share` of that time again to exchange their states. */
const SETTLING = { share: 0.5, leastUs: usFromMs(300) } as const;

/** Sides, and the rounds after a meeting, last for at least this many times as long as a peer has taken to connect again. */
const LEAST_SIDE = 2;

/** When any two nodes last spoke with each other. */
export class LastContactTimes {
  private readonly lastUs = new Map<string, Micros>();

  readonly onSend = (timeUs: Micros, { from, to }: Link): void => {
    this.lastUs.set(`${originalOf(from)} ${originalOf(to)}`, timeUs);
  };

  haveSpoken(one: NodeId, other: NodeId, sinceUs: Micros): boolean {
    return [`${one} ${other}`, `${other} ${one}`].some((link) => (this.lastUs.get(link) ?? -1) > sinceUs);
  }
}

interface MeetingsContext extends Pick<RunOptions, 'operationTimeoutMs' | 'recoveryMs'> {
  readonly clock: Clock;
  readonly contacts: LastContactTimes;
  readonly load: () => ClientLoad;
  /** Whether a fault has stopped the node. */
  readonly isAway: (node: NodeId) => boolean;
  /** Whether the node has said since this time that it is up. */
  readonly isUpSince: (node: NodeId, timeUs: Micros) => boolean;
  readonly signal: AbortSignal;
}

/**
 * Keeps the clients waiting while a twin meets the cluster, and while the nodes connect again after the split. No request
 * then moves the cluster on or times out, so both twins begin at the same place of the log.
 */
export class TwinClientGate {
  /** False once a twin has not come up in its meeting. It may need a node that lags, and so would the next one. */
  areUseful = true;
  private open = 0;
  private beganUs: Micros = 0;
  private endedWaitsUs: Micros = 0;
  /** The longest time that a peer has taken to speak with a twin. */
  private slowestUs: Micros = 0;
  /** Idle nodes may never speak. Once a wait has shown that, later ones go by the measured time. */
  private hasWaitedInVain = false;

  constructor(private readonly context: MeetingsContext) {}

  get isOpen(): boolean {
    return this.open > 0;
  }

  /** How long the clients have waited in all. */
  get waitedUs(): Micros {
    return this.endedWaitsUs + (this.isOpen ? this.context.clock.nowUs() - this.beganUs : 0);
  }

  /** Sides that change sooner would leave the peers no time to connect. */
  get leastSideUs(): Micros {
    return LEAST_SIDE * this.slowestUs;
  }

  /** Invokes no operation from now on. Returns the function that lets the clients go on. */
  begin(): () => void {
    const { clock, load } = this.context;
    const resume = load().restrict('none');
    if (this.open++ === 0) this.beganUs = clock.nowUs();
    let hasEnded = false;
    return () => {
      if (hasEnded) return;
      hasEnded = true;
      resume();
      if (--this.open === 0) this.endedWaitsUs += clock.nowUs() - this.beganUs;
    };
  }

  /** Waits until the operations under way have ended, and the slower nodes have applied them. */
  async untilIdle(): Promise<void> {
    const { clock, load } = this.context;
    await this.until(() => load().outstanding === 0, clock.nowUs() + this.patienceUs);
    await sleep(clock, SETTLING.leastUs);
  }

  /**
   * Waits until the nodes that have changed their side have spoken with the twin that they reach now, and that is up.
   *
   * @param sinceUs when the faults `now` began to replace those `before`
   */
  async untilConnected(before: readonly Fault[], now: readonly Fault[], sinceUs: Micros): Promise<void> {
    const { clock, contacts, isAway, isUpSince } = this.context;
    const [earlier, later] = [nodesReachingTwins(before), nodesReachingTwins(now)];
    const traitors = [...later.keys()];
    let silent = traitors.flatMap((traitor) => {
      const [was, is] = [earlier.get(traitor) ?? [], later.get(traitor) ?? []];
      return [...was, ...is]
        .filter((peer) => was.includes(peer) !== is.includes(peer))
        .map((peer) => ({ traitor, peer }));
    });
    let tookUs = 0;
    const haveAllSpoken = (): boolean => {
      const left = silent.filter(({ traitor, peer }) => !contacts.haveSpoken(traitor, peer, sinceUs));
      if (left.length < silent.length) tookUs = clock.nowUs() - sinceUs;
      silent = left.filter(({ peer }) => !isAway(peer));
      return silent.length === 0;
    };
    const limitUs = this.hasWaitedInVain ? Math.min(this.patienceUs, this.leastSideUs) : this.patienceUs;
    if (!(await this.until(haveAllSpoken, clock.nowUs() + limitUs))) this.hasWaitedInVain = true;
    this.slowestUs = Math.max(this.slowestUs, tookUs);
    const spokeUs = clock.nowUs();
    await sleep(clock, Math.round(Math.max(SETTLING.leastUs, SETTLING.share * tookUs)));
    const areUp = () => traitors.every((node) => isAway(node) || isUpSince(node, spokeUs));
    const upWithinUs = Math.max(usFromMs(this.context.operationTimeoutMs), this.leastSideUs);
    this.areUseful &&= await this.until(areUp, clock.nowUs() + upWithinUs);
  }

  private get patienceUs(): Micros {
    const { operationTimeoutMs, recoveryMs } = this.context;
    return usFromMs(Math.min(PATIENCE * operationTimeoutMs, recoveryMs));
  }

  private async until(holds: () => boolean, untilUs: Micros): Promise<boolean> {
    const { clock, signal } = this.context;
    for (; !holds(); await sleep(clock, POLL_US)) if (clock.nowUs() >= untilUs || signal.aborted) return false;
    return true;
  }
}

/** For each node with a twin: the nodes that reach the twin. */
export function nodesReachingTwins(faults: readonly Fault[]): Map<NodeId, readonly NodeId[]> {
  return new Map(
    faults.flatMap((fault) =>
      fault.kind === 'byzantine' && fault.behaviour === 'twin'
        ? fault.nodes.map((node) => [node, fault.against] as const)
        : [],
    ),
  );
}
