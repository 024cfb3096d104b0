import { readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { inspect } from 'node:util';
import { nodeTraitsOf } from '../../core/contracts/node-traits.js';
import {
  PEER_FORMATS,
  type PeerDecoder,
  type PeerMessages,
  type PeerTraffic,
} from '../../core/contracts/peer-messages.js';
import { count, enumerated } from '../../core/kernel/count.js';
import { messageOf } from '../../core/kernel/errors.js';
import { nodeIdsOfRun } from '../../core/kernel/ids.js';
import type { Micros } from '../../core/kernel/units.js';
import { decoderOf } from '../../systems/decoders/formats.js';
import { grpcMessages } from '../../systems/decoders/grpc-messages.js';
import { unwrappedFields } from '../../systems/raft-messages/fields.js';
import { checkedMapping, MESSAGE_KINDS, type MessageKind } from '../../systems/raft-messages/mapping.js';
import { PeerReader } from '../../systems/raft-messages/peer-reader.js';
import { Translator } from '../../systems/raft-messages/translator.js';
import { fileOf, isUsersPlugin } from '../catalogue/plugin-files.js';
import type { RunPlan } from '../plan/plan-run.js';
import { ok, type StepResult, skipped, warning } from './step.js';

const MOST = { bytes: 4 * 2 ** 20, events: 10_000, types: 8, protos: 20 };
const NO_COMMIT = 'no commit index was recognized; name its field as `leaderCommit` in the `mapping`';
const MANUAL = '`assay docs peer-messages`';

/** What a decoder makes of the traffic. */
interface Reading {
  readonly given: PeerMessages;
  /** How many messages of Raft were recognized. */
  readonly judged: number;
  /** Why a run would not check all properties. */
  readonly unread: string | undefined;
  /** The first message of each type that has fields, with the kind that they suggest. */
  readonly types: ReadonlyMap<string, { readonly fields: readonly string[]; readonly kind: MessageKind | undefined }>;
}

/** Keeps the first traffic between the servers, and finds out how Raft's messages can be read from it. */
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
    const { judged, unread, types } = this.read(given);
    if (unread === undefined) return ok(`read ${count(judged, 'message')} of Raft between the servers`);
    return warning(`Raft's properties would not be checked: ${unread}${describe(types)}`, `See ${MANUAL}.`);
  }

  private suggest(): StepResult {
    const methods = new Set<string>();
    this.read({ ports: 'all', decoder: () => listingMethods(methods) });
    const adapter = dirname(fileOf(this.plan.system) ?? 'systems/adapter.ts');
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
    const first = this.read(plain);
    const mapping = first.unread === undefined || first.unread === NO_COMMIT ? undefined : skeletonOf(first.types);
    const line = lineOf({ ...plain, ...(mapping && { mapping }) }, adapter);
    const { judged, unread, types } = mapping ? this.read({ ...plain, mapping }) : first;
    if (score(best) < 2)
      return hint(
        `the servers speak ${format.decoder}, without Raft's names${describe(types)}`,
        `fill in and add\n${line}`,
      );
    const more = isUsual || ports.length === 1 ? '' : '\nAlso list the ports of the further nodes of a larger cluster.';
    const rest = unread === undefined ? '' : `, but ${unread}${describe(types)}`;
    return warning(
      `${format.decoder} reads ${count(judged, 'message')} of Raft between the servers${rest}`,
      `To check them against Raft's specification, add this to the adapter:\n${line}${more}`,
    );
  }

  private get usualPorts(): readonly number[] | undefined {
    const ports = nodeTraitsOf(this.plan.system).image?.peerPorts;
    return ports?.length ? ports : undefined;
  }

  private read(given: PeerMessages): Reading {
    const nodes = nodeIdsOfRun(this.plan.options);
    const types: Map<string, { fields: string[]; kind: MessageKind | undefined }> = new Map();
    try {
      const mapping = checkedMapping(given.mapping ?? {}, 'in `peerMessages`');
      const [decode, names] = [decoderOf(given), new Translator(nodes, mapping, true).types];
      const decoder: PeerDecoder = (connection) => {
        const read = decode(connection);
        return (bytes, writer) => {
          const messages = read(bytes, writer);
          for (const { body } of messages.filter((each) => 'body' in each)) {
            const fields = Object.keys(body).filter((field) => field !== 'type');
            const type = String(body.type ?? `no type, ending in ${fields.at(-1)}`);
            if (fields.length === 0 || types.has(type) || types.size >= MOST.types) continue;
            types.set(type, { fields, kind: body.type ? names?.kindByFields(unwrappedFields(body)) : undefined });
          }
          return messages;
        };
      };
      const ports = given.ports === 'all' ? [] : (given.ports ?? this.usualPorts ?? []);
      const commits = new Set<boolean>();
      const reader = new PeerReader({
        nodes,
        decoder,
        mapping,
        ports,
        fewestVoters: () => 1,
        mayHaveForgotten: () => true,
        onMessage: (_, __, message) =>
          message.type === 'AppendEntries' && commits.add(message.leaderCommit !== undefined),
      });
      for (const [timeUs, traffic] of this.traffic) reader.observe(timeUs, traffic);
      const { facts } = reader.conclude();
      const unread = facts['not read'] ?? (commits.size > 0 && !commits.has(true) ? NO_COMMIT : undefined);
      return { given, types, judged: Number(facts.judged ?? 0), unread: unread?.toString() };
    } catch (error) {
      return { given, types, judged: 0, unread: messageOf(error) };
    }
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

/** Names the types whose fields suggest a kind. Of several types of votes, one may be a pre-vote, so the user must choose. */
function skeletonOf(types: Reading['types']): PeerMessages['mapping'] & {} {
  const parts = MESSAGE_KINDS.flatMap((kind) => {
    const all = [...types]
      .filter(([type, each]) => each.kind === kind && !/pre.?vote/i.test(type))
      .map(([type]) => type);
    if (all.length === 0 && kind.endsWith('Response')) return [];
    return [[kind, { type: all.length > 1 && kind.startsWith('Append') ? all : all.join(' or ') || '…' }]];
  });
  return Object.fromEntries(parts);
}

function describe(types: Reading['types']): string {
  return [...types].map(([type, { fields }]) => `\n  ${type}: ${fields.slice(0, 12).join(', ')}`).join('');
}

function lineOf(given: PeerMessages, adapter: string): string {
  const protos = given.protos?.map((file) => ({
    [inspect.custom]: () => `new URL('${relative(adapter, String(file))}', import.meta.url)`,
  }));
  const peerMessages = { ...given, ...(protos && { protos }) };
  return `  observation: ${inspect({ peerMessages }, { depth: null, breakLength: Number.POSITIVE_INFINITY, compact: true })},`;
}
