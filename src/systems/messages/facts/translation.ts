import type { QuorumFinding } from '../../../conformance/quorum/context.js';
import { QuorumJudge } from '../../../conformance/quorum/judge.js';
import type { CheckResult } from '../../../core/contracts/checker.js';
import type { VotersAt } from '../../../core/contracts/member-changes.js';
import type { NamedMessage, PeerMessages } from '../../../core/contracts/peer-messages.js';
import { PROTOCOL_TRAITS } from '../../../core/contracts/protocol-traits.js';
import {
  compareEpochs,
  type FactMessage,
  type QuorumFacts,
  type QuorumProtocol,
} from '../../../core/contracts/quorum-facts.js';
import { QUORUM_MESSAGES, QUORUM_WORDS } from '../../../core/contracts/quorum-properties.js';
import { AssayError } from '../../../core/kernel/errors.js';
import { majority, type NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { Link } from '../../../core/ports/faults.js';
import {
  ConnectionFollower,
  type ConnectionSettings,
  type Exchange,
  type OpenConnection,
  UnreadableTraffic,
  type WrittenBytes,
} from '../peer-reader.js';
import { isRecord } from '../../decoders/named.js';
import { quorumTable, Voters } from '../voters.js';
import type { Sample } from './draft.js';
import { factsOf, typeOf } from './fact-lines.js';
import { verdictOnFacts } from './verdict.js';

const FILE = `${QUORUM_MESSAGES}.ndjson`;
const MOST = { savedCharacters: 32 * 2 ** 20, unknownTypes: 20 };

export interface FactSettings extends ConnectionSettings {
  /** Whether the nodes are meant to keep their state in a restart. */
  readonly durable?: boolean;
  readonly votersAt?: VotersAt | undefined;
  readonly syncsOf?: ((node: NodeId) => number) | undefined;
  /** When the load began, or infinity before that. */
  readonly loadUs?: () => Micros;
  readonly save?: ((file: string, line: string) => void) | undefined;
  /** Gets each message without sure facts. */
  readonly onUnknown?: (type: string, sample: Sample) => void;
  readonly onMessage?: (message: FactMessage) => void;
}

/** The parts of a batch count as messages of their own. */
type Numbered = FactMessage & { readonly id: number };

/** Reads the messages of any quorum protocol by its adapter's `facts`, and hands them to the judge. */
export class FactReader extends ConnectionFollower<readonly Numbered[]> {
  private readonly protocol: QuorumProtocol;
  private readonly judge: QuorumJudge;
  /** The first violation of each rule, and one answer of each kind that was not durable. */
  private readonly findings = new Map<string, QuorumFinding>();
  private readonly counts = { numbered: 0, judged: 0, savedCharacters: 0 };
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
    super(settings);
    const { nodes, syncsOf, loadUs } = settings;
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
  }

  conclude(): CheckResult {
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
      unread: this.whyUnread(this.counts.judged === 0 ? this.firstForeign : undefined),
      unknownTypes: [...this.unknownTypes],
      doubtOfQuorums: ofQuorums || undefined,
      facts: { judged: this.counts.judged, 'bytes between servers': this.bytes, ...(settings.save && { trace: FILE }) },
    });
  }

  protected started(timeUs: Micros, node: NodeId, mayHaveForgotten: boolean): void {
    this.judge.started(timeUs, node, mayHaveForgotten || this.settings.durable === false);
    this.save({ started: node, timeUs });
  }

  protected sent(
    timeUs: Micros,
    { decoded, request }: Exchange,
    { writer, isFormer }: WrittenBytes,
    open: OpenConnection<readonly Numbered[]>,
  ): Numbered[] {
    const { body, group } = Object(decoded) as NamedMessage;
    if (!isRecord(body)) throw new UnreadableTraffic('the decoder returned no `body`');
    const own = open[writer];
    const asked = (request?.decoded as NamedMessage | undefined)?.body;
    const type = typeOf(body, asked);
    const parts = factsOf(this.declared.facts ?? {}, type, body, { ...own.link, request: asked }) ?? [undefined];
    if (parts.every((part) => part && !part.isGuess)) this.counts.judged++;
    else this.noteUnknown(type, { body, request: asked });
    open.isOfProtocol = true;
    const messages = parts.map((part): Numbered => {
      const said = part && group !== undefined ? { instance: group, ...part } : part;
      const counted = said?.proposed && said.proposed.slot === undefined && continuing(own.last?.[0], said);
      const facts = counted || said;
      // What a former process has written may be older than what the present one has forgotten.
      const isStale = isFormer && (facts?.promised || facts?.accepted || facts?.log);
      const message = {
        id: ++this.counts.numbered,
        ...own.link,
        sentUs: timeUs,
        type,
        facts: isStale ? { ...facts, isGuess: true } : facts,
        ...(counted && { isCounted: true as const }),
      };
      // An unknown message may be a proposal too.
      if (!facts || facts.isGuess || facts.proposed) own.last = [message];
      this.note(message);
      return message;
    });
    this.judge.sent(messages);
    for (const message of messages) this.settings.onMessage?.(message);
    return messages;
  }

  private note(message: Numbered): void {
    const { facts, type, sentUs, from } = message;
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
    this.save(message);
  }

  protected delivered(timeUs: Micros, messages: readonly Numbered[]): void {
    for (const message of messages) this.save({ delivered: message.id, timeUs });
    this.judge.delivered(timeUs, messages);
  }

  protected isForeign(_: string, why: string): boolean {
    this.firstForeign ??= `${why}; to run without this check, give the adapter \`peerMessages: undefined\``;
    return true;
  }

  protected skipped(timeUs: Micros, link: Link, { connection }: WrittenBytes, foreign?: string): void {
    if (foreign === undefined) return;
    this.noteUnknown(`unreadable bytes on port ${connection.port}`);
    this.judge.delivered(timeUs, [{ ...link, sentUs: timeUs, type: 'unread' }]);
  }

  private noteUnknown(type: string, sample: Sample = { body: {} }): void {
    this.settings.onUnknown?.(type, sample);
    if (this.unknownTypes.size < MOST.unknownTypes) this.unknownTypes.add(type);
  }

  private keep(finding: QuorumFinding): void {
    if (finding.place || !this.findings.has(finding.rule)) this.findings.set(finding.place ?? finding.rule, finding);
  }

  private save(event: object): void {
    if (!this.settings.save || this.counts.savedCharacters > MOST.savedCharacters) return;
    const line = JSON.stringify(event);
    this.counts.savedCharacters += line.length;
    this.settings.save(FILE, line);
  }
}

/** Puts a proposal without a slot behind the last one on its connection, for the steps and the pictures. Undefined if there is none. */
function continuing(last: FactMessage | undefined, facts: QuorumFacts<number>): QuorumFacts<number> | undefined {
  const { epoch, proposed, instance, isGuess } = last?.facts ?? {};
  const isSame = epoch !== undefined && compareEpochs(epoch, facts.epoch ?? 0) === 0 && instance === facts.instance;
  if (!isSame || isGuess || proposed?.slot === undefined) return undefined;
  return { ...facts, proposed: { values: [], ...facts.proposed, slot: proposed.slot + proposed.values.length } };
}
