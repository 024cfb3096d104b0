import { count } from '../kernel/count.js';
import type { Property } from './property.js';
import { type QuorumFacts, type QuorumProtocol, type Slots, showEpoch } from './quorum-facts.js';

/** Name of the check of these rules. */
export const QUORUM_MESSAGES = 'quorum-messages';

/** The rules of `spec/quorum/`, each after those on which it rests. They are also the kinds of their violations. */
export const QUORUM_RULES = [
  'PromiseKept',
  'PromiseComplete',
  'ElectionQuorum',
  'OneLeader',
  'OneValue',
  'CommitQuorum',
  'ChosenKept',
  'Agreement',
] as const;
export type QuorumRule = (typeof QUORUM_RULES)[number];

/** A protocol's own words for the shared facts. */
export interface QuorumWords {
  readonly protocol: string;
  readonly epoch: string;
  readonly slot: string;
  showSlot(slot: number): string;
  /** Where the usual name of a rule stands for more in the protocol's paper. */
  readonly names?: Readonly<Partial<Record<QuorumRule, string>>>;
}

export const QUORUM_WORDS: Readonly<Record<QuorumProtocol, QuorumWords>> = {
  paxos: { protocol: 'Paxos', epoch: 'ballot', slot: 'slot', showSlot: String },
  vsr: { protocol: 'Viewstamped Replication', epoch: 'view', slot: 'op', showSlot: String },
  zab: {
    protocol: 'Zab',
    epoch: 'epoch',
    slot: 'zxid',
    showSlot: (zxid) => `0x${zxid.toString(16)}`,
    // Zab's Agreement is about the order in which transactions are delivered, which no message shows.
    names: { Agreement: 'Commits agree' },
  },
};

export function quorumProperty(rule: QuorumRule, { epoch, slot, names }: QuorumWords): Property {
  const [name, statement] = {
    PromiseKept: [
      'Promises are kept',
      `A node accepts nothing below the ${epoch} that it has promised, even after a crash.`,
    ],
    PromiseComplete: ['Promises are complete', 'A promise reports at least what its sender has accepted.'],
    ElectionQuorum: ['Election quorum', 'A node leads only with the promises of a quorum.'],
    OneLeader: [`One leader per ${epoch}`, `Each ${epoch} has at most one leader.`],
    OneValue: [`One value per ${epoch}`, `Each ${epoch} proposes at most one value for each ${slot}.`],
    CommitQuorum: ['Commit quorum', `A value is committed only once a quorum has accepted it in one ${epoch}.`],
    ChosenKept: ['Chosen values are kept', `No later ${epoch} proposes anything else for a chosen ${slot}.`],
    Agreement: ['Agreement', `All commits of one ${slot} have the same value.`],
  }[rule] as [string, string];
  return { name: names?.[rule] ?? name, statement, link: 'spec/quorum/rules.ts' };
}

/** Each protocol's paper, and the place of each rule in it. */
export const QUORUM_PAPERS: Readonly<Record<QuorumProtocol, { paper: string; sections: Record<QuorumRule, string> }>> =
  {
    paxos: {
      paper: 'Paxos Made Simple',
      sections: {
        PromiseKept: '§2.2, P1a',
        PromiseComplete: '§2.2, Phase 1',
        ElectionQuorum: '§2.2, Phase 2',
        OneLeader: '§2.5',
        OneValue: '§2.2',
        CommitQuorum: '§2.3',
        ChosenKept: '§2.2, P2b',
        Agreement: '§2.1',
      },
    },
    vsr: {
      paper: 'Viewstamped Replication Revisited',
      sections: {
        PromiseKept: '§4.2',
        PromiseComplete: '§4.2',
        ElectionQuorum: '§4.2',
        OneLeader: '§4',
        OneValue: '§4.1',
        CommitQuorum: '§4.1',
        ChosenKept: '§8.1',
        Agreement: '§8.1',
      },
    },
    zab: {
      paper: 'Zab, DSN 2011,',
      sections: {
        PromiseKept: 'Phases 1 and 2',
        PromiseComplete: 'Phase 1',
        ElectionQuorum: 'Phase 1',
        OneLeader: 'Phase 1',
        OneValue: 'Phase 3',
        CommitQuorum: 'Phase 3',
        ChosenKept: 'Phases 1 and 2',
        Agreement: 'Phase 3',
      },
    },
  };

/** "OneLeader (Paxos Made Simple §2.5): Each ballot has at most one leader." */
export function quoteQuorumRule(rule: QuorumRule, protocol: QuorumProtocol): string {
  const { paper, sections } = QUORUM_PAPERS[protocol];
  return `${rule} (${paper} ${sections[rule]}): ${quorumProperty(rule, QUORUM_WORDS[protocol]).statement}`;
}

/** What a message says, as clauses: "promises ballot 3", "reports a log up to slot 7 from ballot 2". */
export function describeFacts(facts: QuorumFacts, words: QuorumWords): string[] {
  const { asked, promised, refused, led, entries, log, proposed, accepted, committed } = facts;
  const { slot: noun, showSlot } = words;
  const epoch = facts.epoch === undefined ? '' : `${words.epoch} ${showEpoch(facts.epoch)}`;
  const named = ({ slot, upTo }: Slots): string =>
    `${slot === undefined ? 'up to ' : ''}${noun} ${showSlot(slot ?? upTo)}`;
  const { slot = 0, values = [], after } = proposed ?? {};
  const range = values.length > 1 ? ` to ${showSlot(slot + values.length - 1)}` : '';
  const follows = after === undefined ? '' : ` after ${showSlot(after)}`;
  return [
    asked && `asks for promises in ${epoch}`,
    promised && `promises ${epoch}`,
    refused && `refuses, in ${epoch}`,
    led && !proposed && `leads ${epoch}`,
    facts.lastPromise !== undefined && `reports ${words.epoch} ${showEpoch(facts.lastPromise)} as its last promise`,
    entries && `reports ${count(entries.length, 'entry')}`,
    log && `reports a log ${named(log)} from ${words.epoch} ${showEpoch(log.epoch)}`,
    proposed && proposed.slot === undefined && `proposes in ${epoch}`,
    proposed?.slot !== undefined &&
      `${values.length > 0 ? 'proposes' : 'continues at'} ${named({ slot })}${range}${follows} in ${epoch}`,
    accepted && `accepts ${named(accepted)} in ${epoch}`,
    committed && `commits ${named(committed)}`,
  ].filter((clause) => typeof clause === 'string');
}
