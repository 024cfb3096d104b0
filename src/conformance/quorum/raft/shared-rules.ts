import type { Anomaly } from '../../../core/contracts/checker.js';
import type { FactMessage } from '../../../core/contracts/message-log.js';
import { PROTOCOL_TRAITS } from '../../../core/contracts/protocol-traits.js';
import type { QuorumFacts } from '../../../core/contracts/quorum-facts.js';
import type { QuorumSizes } from '../../../core/contracts/quorums.js';
import { RAFT_WORDS } from '../../../core/history/raft/facts.js';
import { type Micros, showTime } from '../../../core/kernel/units.js';
import type { JudgeSettings, QuorumFinding } from '../context.js';
import { QuorumJudge } from '../judge.js';

interface Seen {
  readonly message: FactMessage;
  readonly event: { readonly timeUs?: Micros | undefined };
}

const NONE: readonly QuorumFinding[] = [];

/**
 * Asks the judge of all quorum protocols about some facts of a message. An entry is a proposal of the term that has created
 * it, whichever leader sends it. So `OneValue` is Log Matching.
 */
export class SharedRules {
  readonly judge: QuorumJudge;
  readonly unsynced = new Map<string, Anomaly>();
  private findings = NONE;

  constructor({ nodes, syncsOf, loadUs }: Pick<JudgeSettings, 'nodes' | 'syncsOf' | 'loadUs'>, quorums: QuorumSizes) {
    this.judge = new QuorumJudge({
      nodes,
      syncsOf,
      loadUs,
      words: RAFT_WORDS,
      traits: PROTOCOL_TRAITS.raft,
      leastQuorum: (kind) => quorums[kind],
      // Only `./commits.ts` knows which nodes vote.
      sureQuorum: () => Number.POSITIVE_INFINITY,
      onFinding: (finding) => {
        const { place, messages } = finding;
        if (place) this.unsynced.set(place, describeUnsynced(place, messages[0] as FactMessage));
        else this.findings = [...this.findings, finding];
      },
    });
  }

  /** Returns the broken rules that these facts bring. */
  sent({ message: { id, from, to, sentUs, type } }: Seen, facts: QuorumFacts<number>): readonly QuorumFinding[] {
    this.findings = NONE;
    this.judge.sent([{ id, from, to, sentUs, type, facts }]);
    return this.findings;
  }

  delivered({ message: { id, from, to, sentUs, type }, event }: Seen, facts: QuorumFacts<number>): void {
    this.judge.delivered([{ id, from, to, sentUs, type, facts }], event);
  }
}

function describeUnsynced(place: string, { from, to, sentUs, facts: { epoch, accepted } = {} }: FactMessage): Anomaly {
  const did = accepted ? `acknowledged new entries up to index ${accepted.upTo}` : `voted for ${to}`;
  const title = `${from} ${did} in term ${epoch}, although it had completed no sync since the request came`;
  const story = [`At ${showTime(sentUs)}, ${title}.`, 'A power failure could make it forget that promise.'];
  const when = { fromUs: sentUs, toUs: sentUs };
  return { kind: 'PersistentBeforeAnswer', place, title, story, operations: [], nodes: [from, to], ...when };
}
