import { type CheckResult, flag, type Micros, type NodeId, type Program, type ProgramNode, z } from 'assay/plugin';
import type { RequestResult } from '../maelstrom/dialect.js';
import { MaelstromExchange, type Question } from '../maelstrom/exchange.js';
import { optionsSchema } from '../maelstrom/options.js';
import type { NameMapping } from '../messages/raft/mapping.js';
import { type RaftContext, raftObserver } from '../messages/raft/observer.js';

/** The nodes' messages use the names from Maelstrom's tutorial. */
const MAPPING: NameMapping = { entry: { command: ['command'] }, firstIndex: 1, quorums: 'majority' };

/** The option that names a user's checkout of the library. */
export function sourceOption(library: string) {
  return z
    .string()
    .min(1)
    .optional()
    .meta({ choosesProgram: true })
    .describe(`build the node with your own copy of the library: the path to a checkout of ${library}`);
}

/** A hunt seldom draws it, because such a run costs several times as much. */
export const NATIVE_OPTION = flag(false)
  .meta({ drawn: [...Array(11).fill(false), true] })
  .describe('run as a Linux program instead of WebAssembly, so that Assay can see functions and pause threads');

interface Versions extends Omit<NonNullable<Program['checkout']>, 'folder'> {
  /** The version in the node's `debian.mod`. */
  readonly inDebian: string;
  moduleOf(release: string): string;
}

export const UPGRADES = { options: ['release', 'source'], otherVersion: () => undefined };

/** Describes the Go node in the given subfolder. The node gets its options as JSON, and speaks Maelstrom's protocol. */
export function libraryNode(folder: string, versions?: Versions): ProgramNode {
  const file = `${import.meta.dirname}/${folder}`;
  const speech = optionsSchema.parse({ status: true, durable: true });
  return {
    kind: 'program',
    program({ source, release, native, ...options }) {
      const hasConnections = options.transport === 'tcp';
      return {
        file,
        args: [JSON.stringify(options)],
        simulated: true,
        native: native === true,
        ...(versions && chosenLibrary(versions, source, release)),
        hasConnections,
      };
    },
    protocol: (options) => ({
      connect(wires) {
        // The library's own transport bypasses the exchange. The adapter's `peerMessages` reads it.
        if (Object(options).transport === 'tcp') return new LibraryExchange(wires, speech, []);
        const { nodes, workload, mayHaveFailedWrite, votersAt, raftWire } = wires;
        const [save, implied] = [wires.save.bind(wires), impliedFacts(nodes)];
        const judge = raftObserver({
          nodes,
          workload,
          save,
          implied,
          mayHaveFailedWrite,
          votersAt,
          raftWire,
          mapping: MAPPING,
          durable: true,
        });
        return new LibraryExchange(wires, speech, [judge]);
      },
    }),
  };
}

/** An adapter that builds on ours may lack the option `release`. */
function chosenLibrary({ inDebian, moduleOf, ...ways }: Versions, source: unknown, given: unknown): Partial<Program> {
  if (typeof source === 'string') return { checkout: { ...ways, folder: source } };
  const release = String(given ?? inDebian);
  return { library: { ...ways, module: moduleOf(release), release, isDebians: release === inDebian } };
}

/** Like {@link libraryNode}, for a node in JavaScript. Its messages are the library's own, and are not checked. */
export function scriptNode(script: string): ProgramNode {
  const speech = optionsSchema.parse({ status: true });
  return { ...libraryNode(script), protocol: () => ({ connect: (wires) => new LibraryExchange(wires, speech, []) }) };
}

class LibraryExchange extends MaelstromExchange {
  /** The ids of the servers that have replaced founders. */
  private readonly ids = new Map<NodeId, unknown>();

  /** Tells a leader the `id` of a server that returns with its disk, as an operator would. */
  protected override async ask(node: NodeId, question: Question, timeoutUs: Micros): Promise<unknown> {
    if (question.change !== 'add') return super.ask(node, question, timeoutUs);
    const added = question.node_id as NodeId;
    const asked = question.wiped ? question : { ...question, id: this.ids.get(added) ?? added };
    const answer = (await super.ask(node, asked, timeoutUs)) as RequestResult<{ readonly id?: string }>;
    if (question.wiped && answer.type === 'ok') this.ids.set(added, answer.fields.id);
    return answer;
  }

  /** Drops the check `figures`, which would count every node that a client tries as a failed operation. */
  override conclude(): CheckResult[] {
    return super.conclude().filter(({ checker }) => checker !== 'figures');
  }
}

/** What a node says about its disk when it starts, and with each request of a leader. */
interface OnDisk {
  readonly durable_term?: number;
  readonly durable_vote?: NodeId;
  readonly durable_index?: number;
}

/** Derives what the check of Raft's messages needs, but Raft's own fields do not show. */
function impliedFacts(nodes: readonly NodeId[]): NonNullable<RaftContext['implied']> {
  const ids = new Map<NodeId, unknown>();
  const neverRemoved = new Set<unknown>(nodes);
  const synced = new Map<NodeId, OnDisk>();
  return ({ src, body }) => {
    if ((body.change === 'remove' || body.change === 'demote') && neverRemoved.delete(body.node_id))
      return { voters: nodes.filter((node) => neverRemoved.has(node)) };
    const { durable_term: epoch, durable_vote: votedFor = null, durable_index: upTo } = body as OnDisk;
    if (body.type === 'append_entries') {
      const before = synced.get(src);
      synced.set(src, body as OnDisk);
      const isKnown = before?.durable_term === epoch && before?.durable_index === upTo;
      return isKnown ? undefined : { synced: { epoch, upTo } };
    }
    if (body.type !== 'init_ok') return undefined;
    if (ids.has(src) && ids.get(src) === body.joined) return { recovered: { epoch, votedFor, upTo } };
    ids.set(src, body.joined);
    // All founding members start with the same first entry, which lists them.
    return { started: body.joined ? { mayHaveForgotten: true } : { holds: { slot: 1, epoch: 1 } } };
  };
}
