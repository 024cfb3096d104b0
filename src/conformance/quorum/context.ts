import type { FactMessage } from '../../core/contracts/message-log.js';
import type { ProtocolTraits } from '../../core/contracts/protocol-traits.js';
import type { QuorumRule, QuorumWords } from '../../core/contracts/quorum-properties.js';
import type { NodeId } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';

/** A broken rule, or an answer that cannot have been durable. */
export interface QuorumFinding {
  readonly rule: QuorumRule | 'PersistentBeforeAnswer';
  /** Which kind of answer was not durable. */
  readonly place?: string;
  /** Only for `OneValue`. */
  readonly slot?: number;
  /** Without a full stop. */
  readonly title: string;
  /** Those that prove it. The last one has broken the rule. */
  readonly messages: readonly FactMessage[];
}

export interface JudgeSettings {
  readonly nodes: readonly NodeId[];
  readonly words: QuorumWords;
  readonly traits: ProtocolTraits;
  /** The fewest nodes that may elect a leader or commit a value at this moment. */
  leastQuorum(kind: 'election' | 'commit'): number;
  /** So many acceptances surely choose a value. */
  sureQuorum(): number;
  /** How many syncs a node has completed. Absent if that is unknown, or if the nodes do not promise to sync. */
  readonly syncsOf?: ((node: NodeId) => number | undefined) | undefined;
  /** When the load began, or infinity before that. Default: with the run. */
  readonly loadUs?: (() => Micros) | undefined;
  /** A finding with a `place` replaces the earlier one with that place. */
  onFinding(finding: QuorumFinding): void;
}

/** What the instances of one cluster share. */
export class JudgeContext {
  /** How often each rule could have been broken. */
  readonly evidence = new Map<QuorumRule, number>();
  /** A quorum is counted only once the messages have shown such a vote: the lines may leave it out on purpose. */
  readonly seen = { promise: false, acceptance: false, wholeLogs: false, commit: false, committedValue: false };
  /** The first proposal that named no slot. From then on, a slot may have had proposals that its record lacks. */
  slotless: FactMessage | undefined;
  /** The first leader that was let off its election, because the members may have changed. */
  appointed: string | undefined;
  readonly startsUs = new Map<NodeId, Micros[]>();
  /** When each node has last started without what it had stored. */
  readonly forgotUs = new Map<NodeId, Micros>();
  /** When an unknown message last came from each node, or to it. A proposal without a slot counts for its receiver. */
  readonly unknownUs = { from: new Map<NodeId, Micros>(), to: new Map<NodeId, Micros>() };
  /** By receiver and sender: when the latest of the messages that have arrived was sent. Raft passes no votes on, so it has none. */
  readonly heardUs = new Map<NodeId, Map<NodeId, Micros>>();
  /** When the last reported answer of each kind without a sync was sent. */
  readonly unsyncedUs = new Map<string, Micros>();

  constructor(readonly settings: JudgeSettings) {
    if (settings.traits.hasRaftLog) Object.assign(this.seen, { promise: true, acceptance: true, wholeLogs: true });
  }

  checked(rule: QuorumRule): void {
    this.evidence.set(rule, (this.evidence.get(rule) ?? 0) + 1);
  }

  report(rule: QuorumFinding['rule'], title: string, messages: readonly (FactMessage | undefined)[]): void {
    this.settings.onFinding({ rule, title, messages: messages.filter((message) => message !== undefined) });
  }

  /** Whether its sender must still stand by it. */
  binds(message: FactMessage | undefined): message is FactMessage {
    return message !== undefined && message.sentUs > (this.forgotUs.get(message.from) ?? -1);
  }

  hasRestartedSince({ from, sentUs }: FactMessage): boolean {
    return (this.startsUs.get(from)?.at(-1) ?? 0) > sentUs;
  }

  /** An unknown message may stand for any fact. */
  hadUnknown(direction: 'from' | 'to', node: NodeId, sinceUs: Micros): boolean {
    return (this.unknownUs[direction].get(node) ?? -1) >= sinceUs;
  }
}
