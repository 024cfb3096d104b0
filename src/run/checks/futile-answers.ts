import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import { healthyQuorum } from '../../checkers/liveness/quorum.js';
import type { RunEvent, StatusEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';

/** Neither heartbeats nor clients' operations cause so many equal answers, so each must provoke the next request. */
const LEAST = { repeats: 400, perElection: 50, perOperation: 5 } as const;

/** While members change, a removed node may lag and poll. So only a loop without any pause counts then. */
const WHILE_CHANGING_PER_SECOND = 500;

/** Without a status for this long, nobody knows whether a node is still behind. */
const SILENCE_US = usFromMs(5000);

/** How many different messages are remembered for a node, in each direction. */
const MOST_CONTENTS = 256;

/** The time since a node last advanced, if it has been behind all along. */
interface Lag {
  readonly fromUs: Micros;
  readonly commitIndex: number;
  reportedUs: Micros;
  /** What the node was sent, and whether some of that was new since it last sent something itself. */
  readonly heard: Set<string>;
  hasHeardNews: boolean;
  /** How often it has sent each answer to a repeated request, by receiver and content. */
  readonly repeats: Map<string, number>;
  operations: number;
}

export interface FutileLoop {
  readonly fromUs: Micros;
  readonly commitIndex: number;
  readonly repeats: number;
}

/**
 * Notices a healthy node that stays behind while it gives the same answer to the same requests, as when it refuses one
 * snapshot after another. `catch-up` and `healed-majority` add generous margins to the declared `catchUpMs`, which would cost
 * minutes of such messages.
 */
export class FutileAnswerDetector {
  private readonly commitIndexes = new Map<NodeId, number>();
  private readonly lags = new Map<NodeId, Lag>();
  /** The nodes of a quorum that no other node can disturb. */
  private healthy: readonly NodeId[];
  private leastPerUs: number;
  private readonly usualPerUs: number;
  private readonly limitUs: Micros;

  /** @param limitUs how long any loop must last */
  constructor(
    private readonly liveness: LivenessChecks,
    limitUs: Micros,
  ) {
    this.healthy = liveness.quorumRule.nodes;
    const { electionMs, catchUpMs = 0 } = liveness.limits;
    // Without a declared election, heartbeats may come at any rate.
    this.usualPerUs = electionMs ? LEAST.perElection / usFromMs(electionMs) : Number.POSITIVE_INFINITY;
    this.leastPerUs = this.usualPerUs;
    this.limitUs = Math.max(usFromMs(catchUpMs), limitUs);
  }

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event);
    else if (event.kind === 'invoke') for (const lag of this.lags.values()) lag.operations++;
    else if (event.kind === 'fault') this.observeFault();
  }

  /** Counts a message, and returns the loop if this message proves it. */
  onSend(timeUs: Micros, { from, to }: Link, contentOf: () => string): FutileLoop | undefined {
    const receiver = this.lags.get(to);
    if (receiver) hear(receiver, contentOf());
    const lag = this.lags.get(from);
    if (!lag || !this.healthy.includes(to) || timeUs - lag.reportedUs > SILENCE_US) return undefined;
    // Each part of a snapshot, and each step back in a log, may get the same answer.
    if (lag.hasHeardNews) {
      lag.hasHeardNews = false;
      return undefined;
    }
    const key = `${to} ${contentOf()}`;
    const repeats = (lag.repeats.get(key) ?? 0) + 1;
    if (repeats > 1 || lag.repeats.size < MOST_CONTENTS) lag.repeats.set(key, repeats);
    const { fromUs, commitIndex, operations } = lag;
    const silentUs = this.liveness.health.tcp.untilUsOn((link) =>
      [link.from, link.to].some((end) => end === from || end === to),
    );
    if (timeUs < silentUs) lag.repeats.clear();
    const forUs = timeUs - Math.max(fromUs, silentUs);
    const least = Math.max(LEAST.repeats, this.leastPerUs * forUs, LEAST.perOperation * operations);
    const isLoop = forUs >= this.limitUs && repeats >= least;
    return isLoop ? { fromUs, commitIndex, repeats } : undefined;
  }

  private observeFault(): void {
    const { health, quorumRule } = this.liveness;
    const quorum = healthyQuorum(health, quorumRule);
    const isChanging = !health.isCalm && health.unhealed().every(({ fault }) => fault.kind === 'remove-member');
    this.healthy = isChanging ? quorumRule.nodes : quorum?.isSealed ? quorum.nodes : [];
    this.leastPerUs = isChanging ? Math.max(this.usualPerUs, WHILE_CHANGING_PER_SECOND / 1e6) : this.usualPerUs;
    this.lags.clear();
  }

  private observeStatus({ node, timeUs, status: { commitIndex } }: StatusEvent): void {
    const { commitIndexes, lags, healthy } = this;
    if (commitIndex === undefined) return;
    commitIndexes.set(node, commitIndex);
    const isBehind = healthy.includes(node) && healthy.some((other) => (commitIndexes.get(other) ?? 0) > commitIndex);
    const lag = lags.get(node);
    if (!isBehind || !this.liveness.judgesLaggards) lags.delete(node);
    else if (commitIndex === lag?.commitIndex) lag.reportedUs = timeUs;
    else lags.set(node, newLag(timeUs, commitIndex));
  }
}

function newLag(fromUs: Micros, commitIndex: number): Lag {
  const messages = { heard: new Set<string>(), hasHeardNews: false, repeats: new Map() };
  return { fromUs, reportedUs: fromUs, commitIndex, operations: 0, ...messages };
}

function hear(lag: Lag, content: string): void {
  if (lag.heard.has(content)) return;
  if (lag.heard.size >= MOST_CONTENTS) lag.heard.clear();
  lag.heard.add(content);
  lag.hasHeardNews = true;
}
