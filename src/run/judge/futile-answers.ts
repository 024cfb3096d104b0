import type { Liveness } from '../../checkers/liveness/liveness.js';
import { healthyQuorum } from '../../checkers/liveness/quorum.js';
import type { RunEvent, StatusEvent } from '../../core/history/events.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { type Micros, usFromMs } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';

/** Neither heartbeats nor clients' operations cause so many equal answers, so each must provoke the next request. */
const LEAST = { repeats: 400, perElection: 50, perOperation: 5 } as const;

/** While members change, a node may be behind by right, and may poll. So only a loop that never waits counts then. */
const WHILE_CHANGING_PER_SECOND = 500;

/** A node may wait this long for a timer, even if its elections are fast. */
const SHORTEST_US = usFromMs(10_000);

/** How many different messages are counted for a node. */
const MOST_CONTENTS = 256;

/** The time since a node last advanced, if it has been behind all along. */
interface Lag {
  readonly fromUs: Micros;
  readonly commitIndex: number;
  /** By receiver and content. */
  readonly repeats: Map<string, number>;
  operations: number;
}

export interface FutileLoop {
  readonly fromUs: Micros;
  readonly commitIndex: number;
  readonly repeats: number;
}

/**
 * Notices a healthy node that stays behind while it gives the same answer as fast as it is asked, as when it refuses one
 * snapshot after another. `catch-up` and `healed-majority` would report it too, but only after minutes of costly messages.
 */
export class FutileAnswers {
  private readonly commitIndexes = new Map<NodeId, number>();
  private readonly lags = new Map<NodeId, Lag>();
  /** The nodes of a quorum that no other node can disturb. */
  private healthy: readonly NodeId[];
  private leastPerUs: number;
  private readonly usualPerUs: number;
  private readonly limitUs: Micros;

  /** @param limitUs how long a loop must last */
  constructor(
    private readonly liveness: Liveness,
    limitUs: Micros,
  ) {
    this.healthy = liveness.quorumRule.nodes;
    this.usualPerUs = LEAST.perElection / usFromMs(liveness.limits.electionMs ?? 0);
    this.leastPerUs = this.usualPerUs;
    this.limitUs = Math.max(SHORTEST_US, limitUs);
  }

  observe(event: RunEvent): void {
    if (event.kind === 'status') this.observeStatus(event);
    else if (event.kind === 'invoke') for (const lag of this.lags.values()) lag.operations++;
    else if (event.kind === 'fault') this.observeFault();
  }

  /** Counts a message, and returns the loop if this message proves it. */
  onSend(timeUs: Micros, { from, to }: Link, contentOf: () => string): FutileLoop | undefined {
    const lag = this.lags.get(from);
    if (!lag || !this.healthy.includes(to)) return undefined;
    const key = `${to} ${contentOf()}`;
    const repeats = (lag.repeats.get(key) ?? 0) + 1;
    if (repeats > 1 || lag.repeats.size < MOST_CONTENTS) lag.repeats.set(key, repeats);
    const { fromUs, commitIndex, operations } = lag;
    const forUs = timeUs - fromUs;
    const least = Math.max(LEAST.repeats, this.leastPerUs * forUs, LEAST.perOperation * operations);
    const isLoop = forUs >= this.limitUs && repeats >= least && !this.liveness.isExcused;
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
    if (!isBehind || !this.liveness.judgesLaggards) lags.delete(node);
    else if (commitIndex !== lags.get(node)?.commitIndex)
      lags.set(node, { fromUs: timeUs, commitIndex, repeats: new Map(), operations: 0 });
  }
}
