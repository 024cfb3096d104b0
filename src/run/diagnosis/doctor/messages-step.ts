import { readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeTraitsOf, peerPortsOfSystem } from '../../../core/contracts/node-traits.js';
import {
  PEER_FORMATS,
  type PeerDecoder,
  type PeerMessages,
  type PeerTraffic,
} from '../../../core/contracts/peer-messages.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import { AssayError, messageOf } from '../../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import { decoderOf } from '../../../systems/decoders/formats.js';
import { grpcMessages } from '../../../systems/decoders/grpc-messages.js';
import type { PeerReader } from '../../../systems/messages/peer-reader.js';
import type { Doubt } from '../../../systems/messages/raft/doubts.js';
import { namesInType } from '../../../systems/messages/raft/fields.js';
import {
  adapterFieldsOf,
  MESSAGE_KINDS,
  type MessageKind,
  mappingOf,
  sourceOf,
  withLines,
} from '../../../systems/messages/raft/mapping.js';
import { Translator } from '../../../systems/messages/raft/translator.js';
import { readerOf } from '../../../systems/messages/reader-of.js';
import { fileOf, isUsersPlugin } from '../../catalogue/plugin-files.js';
import type { RunPlan } from '../../plan/plan-run.js';
import { checkFacts, type RecordedTraffic, suggestFacts } from './facts-advice.js';
import { failed, ok, type StepResult, skipped, warning } from './step.js';

const MOST = { bytes: 4 * 2 ** 20, events: 10_000, types: 8, known: 200, protos: 20, rounds: 5 };
const MANUAL = '`assay docs peer-messages`';

/** What a decoder makes of the traffic. */
interface Reading {
  readonly given: PeerMessages;
  /** How many messages of Raft were recognized. */
  readonly judged: number;
  /** Why a run would not check all properties. */
  readonly unread: string | undefined;
  /** Set if runs would refuse the adapter's line. */
  readonly refusal?: AssayError;
  /** What leaves a property in doubt, as far as the traffic suggests a line that settles it. */
  readonly doubts: readonly Doubt[];
  /** The first message of each type that has fields, with the kind that they suggest. */
  readonly types: ReadonlyMap<string, SeenType>;
}

interface SeenType {
  readonly fields: readonly string[];
  readonly kind: MessageKind | undefined;
  /** Whether Assay knows its name. */
  readonly isKnown: boolean;
}

/** Keeps the first traffic between the servers, and finds out how their messages can be read from it. */
export class MessagesStep {
  private readonly traffic: (readonly [Micros, PeerTraffic])[] = [];
  private readonly ports = new Set<number>();
  private bytes = 0;

  private constructor(private readonly plan: RunPlan) {}

  /** Undefined without several servers, or if the adapter is Assay's own and reads no messages. */
  static of(plan: RunPlan): MessagesStep | undefined {
    const { system, systemOptions } = plan;
    const { guest, image } = nodeTraitsOf(system);
    const applies =
      (guest ?? image) &&
      plan.options.nodes > 1 &&
      (system.peerMessages ? system.peerMessages(systemOptions) : isUsersPlugin(system));
    return applies ? new MessagesStep(plan) : undefined;
  }

  readonly observe = (timeUs: Micros, traffic: PeerTraffic): void => {
    if (this.bytes > MOST.bytes || this.traffic.length > MOST.events) return;
    this.traffic.push([
      timeUs,
      traffic.kind === 'written' ? { ...traffic, bytes: Buffer.from(traffic.bytes) } : traffic,
    ]);
    if (traffic.kind !== 'written') return;
    this.bytes += traffic.bytes.length;
    this.ports.add(traffic.connection.port);
  };

  conclude(): StepResult | undefined {
    const given = this.plan.system.peerMessages?.(this.plan.systemOptions);
    if (!given) return this.bytes > 0 ? this.suggest() : undefined;
    if (given.facts) return checkFacts({ ...given, facts: given.facts }, this.recorded);
    const { judged, unread, types, refusal } = this.read(given);
    if (refusal) return failed(refusal.message, refusal.wayOut);
    const { causes, settled } = this.settle(given);
    const read = `read ${count(judged, 'message')} of Raft between the servers`;
    const advice = `If that is so, change the adapter's line to:\n${lineOf(settled, this.adapterFolder)}`;
    const wayOut = settled === given ? `See ${MANUAL}.` : advice;
    if (unread !== undefined)
      return warning(`Raft's properties would not be checked: ${unread}${describe(types)}`, wayOut);
    return settled === given
      ? ok(read)
      : warning(`${read}${causes || `, but not all types${describe(types)}`}`, advice);
  }

  /** Adds the lines that the traffic suggests. Each may reveal further doubts, such as a field in a newly named type. */
  private settle(plain: PeerMessages): { causes: string; named: PeerMessages; settled: PeerMessages } {
    const first = this.read(plain);
    const types = skeletonOf(first.types, first.judged === 0);
    const given = Object.keys(types).length > 0 ? { ...plain, mapping: { ...types, ...plain.mapping } } : plain;
    const doubts = new Map<string, Doubt>();
    const withLinesOf = (all: readonly Doubt[]): PeerMessages => {
      const { mapping, groups, voters, witnesses, quorums, ...rest } = given;
      const lines = all.flatMap(({ line }) => line ?? []);
      return { ...rest, ...adapterFieldsOf(withLines(mappingOf(given, this.plan.system.name), lines)) };
    };
    // The user must choose between several names.
    const isComplete = ({ line }: Doubt): boolean => !/ or |…/.test(JSON.stringify(line));
    for (let round = 0, known = -1; round < MOST.rounds && known < doubts.size; round++) {
      known = doubts.size;
      for (const [cause, doubt] of doubts) if (!isComplete(doubt)) doubts.delete(cause);
      const tried = round === 0 ? given : withLinesOf([...doubts.values()]);
      for (const doubt of this.read(tried).doubts) doubts.set(doubt.cause, doubt);
    }
    if (doubts.size === 0) return { causes: '', named: given, settled: given };
    const causes = `, but some ticks would rest on a guess:${[...doubts.keys()].map((cause) => `\n  ${cause}`).join('')}`;
    return { causes, named: given, settled: withLinesOf([...doubts.values()]) };
  }

  private get recorded(): RecordedTraffic {
    return { nodes: nodeIdsOfRun(this.plan.options), traffic: this.traffic, ports: this.usualPorts ?? [] };
  }

  private get adapterFolder(): string {
    return dirname(fileOf(this.plan.system) ?? 'systems/adapter.ts');
  }

  private suggest(): StepResult {
    const methods = new Set<string>();
    this.read({ ports: 'all', decoder: () => listingMethods(methods) });
    const adapter = this.adapterFolder;
    const protos = methods.size > 0 ? protosIn(dirname(adapter), 4).slice(0, MOST.protos) : [];
    const lists = [...protos.map((file) => [file]), ...(protos.length > 1 ? [protos] : [])];
    const candidates = PEER_FORMATS.flatMap((decoder): PeerMessages[] =>
      decoder === 'grpc' ? lists.map((protos) => ({ decoder, protos })) : [{ decoder }],
    );
    const readings = candidates.flatMap((given) =>
      [...this.ports].map((port) => this.read({ ...given, ports: [port] })),
    );
    const score = ({ judged, types }: Reading) =>
      judged > 0 || [...types.values()].some(({ kind }) => kind) ? 2 : Math.min(1, types.size);
    const [best] = readings.toSorted((one, other) => score(other) - score(one) || other.judged - one.judged);
    for (const { given } of best?.judged ? [] : readings.filter((each) => score(each) > 0)) {
      const { ports = [], ...format } = given;
      const plain = this.usualPorts?.includes(ports[0] as number) === false ? given : format;
      const draft = suggestFacts(plain, this.recorded, lineOf(plain, adapter));
      if (draft) return draft;
    }
    if (best === undefined || score(best) < (methods.size > 0 ? 2 : 1)) {
      const tls = readings.some(({ unread }) => unread?.includes('TLS'));
      if (methods.size === 0 && tls)
        return hint('the servers encrypt their traffic with TLS', 'turn it off between them');
      if (methods.size === 0)
        return hint('no shipped decoder reads the traffic between the servers', `write one: ${MANUAL}`);
      const line = lineOf({ decoder: 'grpc', protos: [join(adapter, 'NAME.proto')] }, adapter);
      return hint(
        `the servers call ${enumerated([...methods])} with gRPC`,
        `copy its .proto file beside the adapter, and add\n${line}`,
      );
    }

    const { ports: _, ...format } = best.given;
    const fitting = readings.filter(
      (each) =>
        score(each) === score(best) && each.given.decoder === format.decoder && each.given.protos === format.protos,
    );
    const ports = fitting.flatMap(({ given }) => given.ports as number[]).sort((one, other) => one - other);
    const usual = [...this.ports].filter((port) => this.usualPorts?.includes(port) ?? true);
    const isUsual = usual.length === ports.length && ports.every((port) => usual.includes(port));
    const plain = { ...format, ...(!isUsual && { ports }) };
    const { causes, settled, named } = this.settle(plain);
    const line = lineOf(settled, adapter);
    const { judged, unread, types } = this.read(named);
    if (score(best) < 2) {
      // What can be read may be only gossip, as in Consul.
      const isRead = (port: number) => readings.some((each) => score(each) > 0 && each.given.ports?.[0] === port);
      const unreadable = [...this.ports].filter((port) => !isRead(port)).map((port) => `port ${port}`);
      const other = `\nNo shipped decoder reads all of ${enumerated(unreadable)}. If Raft is there, write one: ${MANUAL}`;
      return hint(
        `the servers speak ${format.decoder}, without Raft's names${describe(types)}`,
        `fill in and add\n${line}${unreadable.length > 0 ? other : ''}\nFor Paxos or a similar protocol, see \`assay docs quorum-protocols\`.`,
      );
    }
    const more = isUsual || ports.length === 1 ? '' : '\nAlso list the ports of the further nodes of a larger cluster.';
    const rest = unread === undefined ? causes : `, but ${unread}${describe(types)}`;
    return warning(
      `${format.decoder} reads ${count(judged, 'message')} of Raft between the servers${rest}`,
      `To check them against Raft's specification, add this to the adapter:\n${line}${more}`,
    );
  }

  private get usualPorts(): readonly number[] | undefined {
    const ports = peerPortsOfSystem(this.plan.system);
    return ports.length > 0 ? ports : undefined;
  }

  private read(given: PeerMessages): Reading {
    const nodes = nodeIdsOfRun(this.plan.options);
    const types = new Map<string, SeenType>();
    let reader: PeerReader<unknown>;
    const doubts: Doubt[] = [];
    try {
      const mapping = mappingOf(given, this.plan.system.name);
      const [decode, { names, types: kinds }] = [decoderOf(given), new Translator(nodes, mapping, true)];
      const decoder: PeerDecoder = (connection) => {
        const read = decode(connection);
        return (bytes, writer) => {
          const messages = read(bytes, writer);
          for (const { body } of messages.filter((each) => 'body' in each)) {
            const fields = Object.keys(body).filter((field) => field !== 'type' && field !== '$envelope');
            const type = String(body.type ?? `no type, ending in ${fields.at(-1)}`);
            if (fields.length === 0 || types.get(type)?.kind || (!types.has(type) && types.size >= MOST.known))
              continue;
            const [known] = kinds?.read(type) ?? [];
            const kind = body.type ? kinds?.kindByFields(names.unwrap(body)) : undefined;
            types.set(type, { fields, kind: kind ?? known, isKnown: known !== undefined });
          }
          return messages;
        };
      };
      reader = readerOf(
        { ...given, decoder },
        {
          system: this.plan.system.name,
          nodes,
          ports: this.usualPorts ?? [],
          mayHaveForgotten: () => true,
          onDoubts: (all) => doubts.push(...all.filter(({ isAdvised }) => isAdvised)),
        },
      );
    } catch (error) {
      return {
        given,
        types,
        judged: 0,
        unread: messageOf(error),
        doubts: [],
        ...(error instanceof AssayError && { refusal: error }),
      };
    }
    for (const [timeUs, traffic] of this.traffic) reader.observe(timeUs, traffic);
    const check = reader.conclude();
    const [judged, unread] = [Number(check.facts.judged), check.facts['not read']?.toString()];
    return { given, types, judged, unread, doubts };
  }
}

const hint = (detail: string, advice: string): StepResult => ({
  ...skipped(detail),
  wayOut: `If they run Raft, ${advice}`,
});

/** A reader that only notes the gRPC methods. It ignores a connection that is no gRPC. */
function listingMethods(methods: Set<string>): ReturnType<PeerDecoder> {
  let read: ReturnType<typeof grpcMessages> | undefined = grpcMessages((method) => {
    if (methods.size < MOST.types) methods.add(method);
    return false;
  });
  return (bytes, writer) => {
    try {
      read?.(bytes, writer);
    } catch {
      read = undefined;
    }
    return [];
  };
}

function protosIn(folder: string, depth: number): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      if (entry.name.endsWith('.proto')) return [join(folder, entry.name)];
      const isSource = entry.isDirectory() && !/^(\.|(node_modules|vendor|target|results)$)/.test(entry.name);
      return isSource && depth > 1 ? protosIn(join(folder, entry.name), depth - 1) : [];
    });
  } catch {
    return [];
  }
}

/**
 * Names the types whose fields suggest a kind that no known type has. Of several types of votes, one may be a pre-vote, so
 * the user must choose.
 *
 * @param isBlank whether a request without such a type gets a blank to fill in
 */
function skeletonOf(types: Reading['types'], isBlank: boolean): PeerMessages['mapping'] & {} {
  const seen = [...types].filter(([type]) => !/pre.?vote/i.test(type));
  const lastName = (type: string): string => namesInType(type).at(-1) ?? type;
  const parts = MESSAGE_KINDS.flatMap((kind) => {
    const ofKind = seen.filter(([, each]) => each.kind === kind);
    const isBlind = ofKind.length === 0 && (!isBlank || kind.endsWith('Response'));
    if (isBlind || ofKind.some(([, { isKnown }]) => isKnown)) return [];
    // The other names of a type may be those of a group.
    const isShared = (type: string) =>
      seen.some(([other, each]) => each.kind !== kind && each.kind && lastName(other) === lastName(type));
    const all = [...new Set(ofKind.map(([type]) => (ofKind.length > 1 && !isShared(type) ? lastName(type) : type)))];
    return [[kind, { type: all.length > 1 && kind.startsWith('Append') ? all : all.join(' or ') || '…' }]];
  });
  return Object.fromEntries(parts);
}

function describe(types: Reading['types']): string {
  const lines = [...types].map(([type, { fields }]) => `\n  ${type}: ${fields.slice(0, 12).join(', ')}`);
  return lines.slice(0, MOST.types).join('');
}

function lineOf(given: PeerMessages, adapter: string): string {
  const code = (text: string) => Object.assign(() => {}, { toString: () => text });
  const protos = given.protos?.map((file) => {
    const path = file instanceof URL ? fileURLToPath(file) : file;
    return code(`new URL('${relative(adapter, path)}', import.meta.url)`);
  });
  const decoder = typeof given.decoder === 'function' ? code(given.decoder.name || 'decoder') : given.decoder;
  return `  observation: ${sourceOf({ peerMessages: { ...given, decoder, ...(protos && { protos }) } })},`;
}
