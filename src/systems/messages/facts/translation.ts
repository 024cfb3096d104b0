import type { QuorumFinding } from '../../../conformance/quorum/context.js';
import { QuorumJudge } from '../../../conformance/quorum/judge.js';
import type { CheckResult } from '../../../core/contracts/checker.js';
import type { FactMessage } from '../../../core/contracts/message-log.js';
import type { NamedMessage, PeerMessages } from '../../../core/contracts/peer-messages.js';
import { PROTOCOL_TRAITS } from '../../../core/contracts/protocol-traits.js';
import { compareEpochs, type QuorumFacts, type QuorumProtocol } from '../../../core/contracts/quorum-facts.js';
import { QUORUM_MESSAGES, QUORUM_WORDS } from '../../../core/contracts/quorum-properties.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Link } from '../../../core/ports/faults.js';
import { isRecord } from '../../decoders/named.js';
import { MessageLog } from '../log.js';
import {
  type Exchange,
  type OpenConnection,
  type Translation,
  type TranslationSettings,
  type Unread,
  UnreadableTraffic,
  type WrittenBytes,
} from '../peer-reader.js';
import { quorumTable, Voters } from '../voters.js';
import type { Sample } from './draft.js';
import { factsOf, typeOf } from './fact-lines.js';
import { verdictOnFacts } from './verdict.js';

const MOST_UNKNOWN_TYPES = 20;

export interface FactSettings extends TranslationSettings {
  /** Gets each message without sure facts. */
  readonly onUnknown?: (type: string, sample: Sample) => void;
}

type Part = Omit<FactMessage, 'id'>;

/** Translates the messages of any protocol by its adapter's `facts`. */
export class FactTranslation implements Translation<readonly FactMessage[]> {
  private readonly log: MessageLog;
  private readonly protocol: QuorumProtocol;
  private readonly judge: QuorumJudge;
  /** The first violation of each rule, and one answer of each kind that was not durable. */
  private readonly findings = new Map<string, QuorumFinding>();
  private judged = 0;
  /** By the direction of a connection: its last proposal. An unknown message may be one too. */
  private readonly proposals = new WeakMap<Link, Part>();
  private readonly unknownTypes = new Set<string>();
  private readonly voters: Voters;
  private fewestVoters: number;
  /** Whether the messages with an epoch name an instance, and the first that showed it. */
  private naming: { readonly hasInstance: boolean; readonly type: string } | undefined;
  /** Why the first connection that was skipped could not be read. */
  private firstForeign: string | undefined;

  /** @throws AssayError if the declared quorums do not fit the cluster, or a field is meant for Raft */
  constructor(
    private readonly declared: PeerMessages,
    private readonly settings: FactSettings,
  ) {
    const { nodes, syncsOf, loadUs, durable = true, save } = settings;
    const ofRaft = (['mapping', 'groups', 'witnesses', 'cannotShow'] as const).find((name) => declared[name]);
    if (ofRaft)
      throw new AssayError(
        'bad-option',
        `\`peerMessages\` has both \`facts\` and \`${ofRaft}\``,
        `Delete \`${ofRaft}\`, which is only for Raft. See \`assay docs quorum-protocols\`.`,
      );
    const sizes = quorumTable(declared.quorums, nodes.length, declared.voters);
    this.protocol = declared.protocol ?? 'paxos';
    this.voters = new Voters(nodes, declared.voters);
    this.fewestVoters = this.voters.fewest(undefined);
    this.judge = new QuorumJudge({
      nodes,
      syncsOf,
      loadUs,
      words: QUORUM_WORDS[this.protocol],
      traits: PROTOCOL_TRAITS[this.protocol],
      // Half of the voters are enough for one of the two quorums, if the other is larger.
      leastQuorum: (kind) => sizes?.[kind][this.fewestVoters - 1] ?? Math.ceil(this.fewestVoters / 2),
      sureQuorum: () =>
        this.fewestVoters < nodes.length ? nodes.length : (sizes?.commit.at(-1) ?? majority(nodes.length)),
      onFinding: (finding) => this.keep(finding),
    });
    const header = { protocol: this.protocol, nodes, durable, quorums: sizes };
    this.log = new MessageLog(`${QUORUM_MESSAGES}.ndjson`, header, save, [this.judge]);
  }

  get whyUnread(): string | undefined {
    return this.judged === 0 ? this.firstForeign : undefined;
  }

  conclude(unread: Unread | undefined): CheckResult {
    const { judge, declared, fewestVoters, settings } = this;
    const ofQuorums =
      (fewestVoters < settings.nodes.length && 'not all nodes had a vote all the time') ||
      (!declared.quorums &&
        fewestVoters % 2 === 0 &&
        "half of the nodes counted as a quorum; `quorums: 'majority'` in `peerMessages` settles that");
    return verdictOnFacts({
      judge,
      protocol: this.protocol,
      words: QUORUM_WORDS[this.protocol],
      findings: [...this.findings.values()],
      unread,
      unknownTypes: [...this.unknownTypes],
      doubtOfQuorums: ofQuorums || undefined,
      facts: { judged: this.judged, ...(settings.save && { trace: this.log.file.described }) },
    });
  }

  started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.log.noted(timeUs, node, {
      started: { mayHaveForgotten: mayHaveForgotten || this.settings.durable === false },
    });
  }

  sent(
    timeUs: Micros,
    { decoded, request }: Exchange,
    { writer, isFormer }: WrittenBytes,
    open: OpenConnection<unknown>,
  ): FactMessage[] {
    const { body, group } = Object(decoded) as NamedMessage;
    if (!isRecord(body)) throw new UnreadableTraffic('the decoder returned no `body`');
    const { link } = open[writer];
    const asked = (request?.decoded as NamedMessage | undefined)?.body;
    const type = typeOf(body, asked);
    const parts = factsOf(this.declared.facts ?? {}, type, body, { ...link, request: asked }) ?? [undefined];
    if (parts.every((part) => part && !part.isGuess)) this.judged++;
    else this.noteUnknown(type, { body, request: asked });
    open.isOfProtocol = true;
    const drafts = parts.map((part): Part => {
      const said = part && group !== undefined ? { instance: group, ...part } : part;
      const counted = said?.proposed && said.proposed.slot === undefined && continuing(this.proposals.get(link), said);
      const facts = counted || said;
      // What a former process has written may be older than what the present one has forgotten.
      const isStale = isFormer && (facts?.promised || facts?.accepted || facts?.log);
      const message = {
        ...link,
        sentUs: timeUs,
        type,
        facts: isStale ? { ...facts, isGuess: true } : facts,
        ...(counted && { isCounted: true as const }),
      };
      if (!facts || facts.isGuess || facts.proposed) this.proposals.set(link, message);
      this.note(message);
      return message;
    });
    const messages = this.log.sent(drafts);
    for (const message of messages) {
      this.settings.raftWire?.note(message);
      this.settings.onMessage?.(message);
    }
    return messages;
  }

  private note({ facts, type, sentUs, from }: Part): void {
    if (facts?.epoch !== undefined && !facts.isGuess) {
      const hasInstance = facts.instance !== undefined;
      this.naming ??= { hasInstance, type };
      if (this.naming.hasInstance !== hasInstance)
        throw new UnreadableTraffic(
          `only one of the \`facts\` for ${this.naming.type} and ${type} has an \`instance\``,
          { isWhole: true },
        );
    }
    if (facts?.voters) this.voters.noteSize(facts.voters);
    this.fewestVoters = Math.min(this.fewestVoters, this.voters.fewest(this.settings.votersAt?.(sentUs, from)));
  }

  delivered(timeUs: Micros, messages: readonly FactMessage[]): void {
    this.log.delivered(timeUs, messages);
  }

  isForeign(_: string, why: string): boolean {
    this.firstForeign ??= `${why}; to run without this check, give the adapter \`peerMessages: undefined\``;
    return true;
  }

  skipped(timeUs: Micros, link: Link, { connection }: WrittenBytes, foreign?: string): void {
    if (foreign === undefined) return;
    this.noteUnknown(`unreadable bytes on port ${connection.port}`);
    this.judge.delivered([{ id: 0, ...link, sentUs: timeUs, type: 'unread' }], { timeUs });
  }

  private noteUnknown(type: string, sample: Sample = { body: {} }): void {
    this.settings.onUnknown?.(type, sample);
    if (this.unknownTypes.size < MOST_UNKNOWN_TYPES) this.unknownTypes.add(type);
  }

  private keep(finding: QuorumFinding): void {
    if (finding.place || !this.findings.has(finding.rule)) this.findings.set(finding.place ?? finding.rule, finding);
  }
}

/** Puts a proposal without a slot behind the last one on its connection, for the steps and the pictures. Undefined if there is none. */
function continuing(last: Part | undefined, facts: QuorumFacts<number>): QuorumFacts<number> | undefined {
  const { epoch, proposed, instance, isGuess } = last?.facts ?? {};
  const isSame = epoch !== undefined && compareEpochs(epoch, facts.epoch ?? 0) === 0 && instance === facts.instance;
  if (!isSame || isGuess || proposed?.slot === undefined) return undefined;
  return { ...facts, proposed: { values: [], ...facts.proposed, slot: proposed.slot + proposed.values.length } };
}
