import { PROTOCOL_TRAITS } from '../../../core/contracts/protocol-traits.js';
import type { FactMessage, QuorumFacts } from '../../../core/contracts/quorum-facts.js';
import type { QuorumRule } from '../../../core/contracts/quorum-properties.js';
import type { Syncs } from '../../../core/contracts/trace-specification.js';
import { RAFT_WORDS } from '../../../core/history/raft/facts.js';
import type { PartialTraceEvent } from '../../../core/history/raft/schema.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { QuorumFinding } from '../context.js';
import { QuorumJudge } from '../judge.js';

/** A message that `node` has sent to `peer`, or that was delivered to it from there. */
interface SeenMessage {
  readonly node: { readonly id: NodeId };
  readonly peer: NodeId;
  readonly event: PartialTraceEvent;
}

/**
 * Hands the facts of Raft's messages to the judge of all quorum protocols. An entry is a proposal of the term that has
 * created it, whichever leader sends it. So `OneValue` is Log Matching.
 */
export class SharedRules {
  readonly judge: QuorumJudge;
  private findings: QuorumFinding[] = [];

  constructor(
    nodes: readonly NodeId[],
    quorums: { readonly election: number; readonly commit: number },
    readonly syncs: Syncs | undefined,
  ) {
    this.judge = new QuorumJudge({
      nodes,
      words: RAFT_WORDS,
      traits: PROTOCOL_TRAITS.raft,
      leastQuorum: (kind) => quorums[kind],
      // Only `./commits.ts` knows which nodes vote.
      sureQuorum: () => Number.POSITIVE_INFINITY,
      syncsOf: syncs?.completedBy,
      loadUs: syncs?.loadUs,
      onFinding: (finding) => this.findings.push(finding),
    });
  }

  /** Returns the findings that these facts bring. */
  sent({ node, peer, event }: SeenMessage, facts: QuorumFacts<number>): readonly QuorumFinding[] {
    this.judge.sent([{ id: event.line, from: node.id, to: peer, sentUs: event.timeUs ?? 0, type: event.name, facts }]);
    if (this.findings.length === 0) return NONE;
    const { findings } = this;
    this.findings = [];
    return findings;
  }

  delivered({ node, peer, event }: SeenMessage, facts: QuorumFacts<number>): void {
    const sentUs = event.timeUs ?? 0;
    const message: FactMessage = { id: event.line, from: peer, to: node.id, sentUs, type: event.name, facts };
    this.judge.delivered(sentUs, [message]);
  }

  /** Hands over a vote or an acknowledgement, which the node must have stored. */
  answered(seen: SeenMessage, facts: QuorumFacts<number>): void {
    if (!this.syncs) return;
    const [answer] = this.sent(seen, facts).find(({ place }) => place)?.messages ?? [];
    if (answer) this.syncs.onUnsynced(answer);
  }

  timesChecked(rule: QuorumRule): number {
    return this.judge.evidence.get(rule) ?? 0;
  }
}

const NONE: readonly QuorumFinding[] = [];
