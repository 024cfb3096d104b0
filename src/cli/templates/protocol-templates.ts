import { environmentSource, testImportLine, type UserProject } from './plugin-templates.js';

/**
 * A system whose nodes run in the simulator. Its protocol is the register of Attiya, Bar-Noy and Dolev ("Sharing memory
 * robustly in message-passing systems", 1995) with several writers: the shortest protocol that is linearizable under crashes
 * and partitions.
 */
export function protocolSource(name: string): string {
  return `import {
  type ClientResponse,
  defineSystem,
  type Effect,
  httpClient,
  type Input,
  majority,
  type NodeContext,
  type NodeId,
  type Operation,
  type Outcome,
  outcomes,
  type Protocol,
  type ProtocolStatus,
  type Value,
  z,
} from 'assay/plugin';

/** The value of a register. The copy with the higher version is newer. The writer's id breaks ties. */
interface Copy {
  readonly key: string;
  readonly version: number;
  readonly writer: string;
  readonly value: Value;
}

/** Each message carries a copy, which the receiver keeps if it is newer than the receiver's copy. */
interface Message {
  readonly kind: 'request' | 'answer';
  readonly round: number;
  readonly copy: Copy;
}

/** A node has sent a copy to all others and waits until a majority has answered. */
interface Round {
  readonly answered: Set<NodeId>;
  readonly untilUs: number;
  readonly succeed: () => Effect<Message>[];
  readonly giveUp: () => Effect<Message>[];
}

/**
 * One node. Replace this class by your own protocol. It is a state machine: Assay calls \`step\` with each input and carries
 * out the effects that it returns. It must take time and randomness only from Assay, so that a seed replays the run.
 *
 * This protocol replicates registers without a leader. The node that a client asks first learns the newest copy from a
 * majority, and then stores the result on a majority. Any two majorities share a node, so no acknowledged write is missed.
 */
class Node implements Protocol<Message> {
  private readonly copies = new Map<string, Copy>();
  private readonly rounds = new Map<number, Round>();
  private readonly context: NodeContext;
  private lastRound: number;
  private unsaved: Copy[] = [];

  constructor(context: NodeContext) {
    this.context = context;
    // Random, so that late answers to this node's previous process match no round.
    this.lastRound = context.random.int(0, 2 ** 48);
  }

  /** Called when the process starts, also after a crash, with the records that are on disk. */
  start(recovered: readonly object[]): Effect<Message>[] {
    for (const copy of recovered as Copy[]) this.copies.set(copy.key, copy);
    return [{ kind: 'set-timer', timer: 'give-up', afterUs: 100_000 }];
  }

  step(input: Input<Message>, nowUs: number): Effect<Message>[] {
    const effects = this.react(input, nowUs);
    const records = this.unsaved;
    this.unsaved = [];
    // Messages and replies wait until the disk has the copies: a node must not forget what it has told others.
    return [{ kind: 'persist', mode: 'append', records, then: effects }];
  }

  /** What the node reports. If your nodes elect a leader, add \`role\`, \`leader\` and \`term\`: Assay checks them. */
  status(): ProtocolStatus {
    return { up: true, metrics: {} };
  }

  private react(input: Input<Message>, nowUs: number): Effect<Message>[] {
    switch (input.kind) {
      case 'request':
        return this.execute(input.id, input.request.operation, nowUs);
      case 'receive': {
        const { kind, round, copy } = input.message;
        this.keepNewer(copy);
        if (kind === 'answer') return this.count(round, input.from);
        return [{ kind: 'send', to: input.from, message: { kind: 'answer', round, copy: this.newest(copy.key) } }];
      }
      case 'timer': {
        const late = [...this.rounds].filter(([, { untilUs }]) => untilUs <= nowUs);
        for (const [round] of late) this.rounds.delete(round);
        return [
          { kind: 'set-timer', timer: 'give-up', afterUs: 100_000 },
          ...late.flatMap(([, { giveUp }]) => giveUp()),
        ];
      }
      case 'persisted':
        return [];
    }
  }

  private execute(id: number, { f, key = '', value = null }: Operation, nowUs: number): Effect<Message>[] {
    const reply = (response: ClientResponse): Effect<Message>[] => [{ kind: 'reply', id, response }];
    // To see how Assay reports a bug, let nodes answer reads from their own copy:
    // if (f === 'read') return reply(outcomes.ok(this.newest(key).value));
    const untilUs = nowUs + 1_000_000;
    const store = (): Effect<Message>[] => {
      const newest = this.newest(key);
      const copy = f === 'read' ? newest : { key, version: newest.version + 1, writer: this.context.id, value };
      return this.ask(copy, {
        untilUs,
        // A read stores its copy too. Otherwise a later read could miss it and return an older value.
        succeed: () => reply(f === 'read' ? outcomes.ok(copy.value) : outcomes.ok()),
        // Some nodes may have the copy, and a later operation may spread it.
        giveUp: () => reply(outcomes.unknown('no majority stored it in time')),
      });
    };
    // Without a majority, nothing was written yet. The client may try another node.
    return this.ask(this.newest(key), { untilUs, succeed: store, giveUp: () => reply({ type: 'redirect', leader: null }) });
  }

  /** Sends the copy to all nodes. Their answers bring this node any newer copy that they have. */
  private ask(copy: Copy, then: Omit<Round, 'answered'>): Effect<Message>[] {
    this.keepNewer(copy);
    const round = ++this.lastRound;
    this.rounds.set(round, { ...then, answered: new Set() });
    const { id, nodes } = this.context;
    const others = nodes.filter((node) => node !== id);
    return [
      ...others.map((to): Effect<Message> => ({ kind: 'send', to, message: { kind: 'request', round, copy } })),
      ...this.count(round, id),
    ];
  }

  private count(number: number, node: NodeId): Effect<Message>[] {
    const round = this.rounds.get(number);
    // A set, because the network may deliver an answer twice.
    if (!round || round.answered.add(node).size < majority(this.context.nodes.length)) return [];
    this.rounds.delete(number);
    return round.succeed();
  }

  private newest(key: string): Copy {
    return this.copies.get(key) ?? { key, version: 0, writer: '', value: null };
  }

  private keepNewer(copy: Copy): void {
    const { version, writer } = this.newest(copy.key);
    if (copy.version < version || (copy.version === version && copy.writer <= writer)) return;
    this.copies.set(copy.key, copy);
    this.unsaved.push(copy);
  }
}

/** How to start the nodes, call them and observe them: \`npx --no assay run ${name}\`. */
export default defineSystem({
  name: '${name}',
  description: 'Registers that a majority of the nodes stores.',
  // Each field becomes a command-line flag. Nodes find them in \`context.options\`.
  options: z.object({}),
  offers: ['read', 'write', 'delete'],
  node: { kind: 'hosted', create: (context) => new Node(context) },
  client: (context) =>
    httpClient(context, {
      // Assay passes this request to the node's \`step\`, and the node's \`reply\` to \`outcome\`.
      request: (operation) => ({ path: '/operation', body: { operation } }),
      outcome(status, body) {
        // 421 is a reply of the type \`redirect\`, and 503 comes from a node that is starting: neither executed the operation.
        if (status === 421 || status === 503) return 'elsewhere';
        return status === 200 ? (body as Outcome) : outcomes.unknown(\`status \${status}\`);
      },
    }),
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: 1000 });
    return reply.kind === 'answered' && reply.status === 200 ? (reply.body as ProtocolStatus) : { up: false };
  },
  limits: {
    // A certification may vary the options and the number of nodes.
    varies: true,
  },
  observation: {
    // Remove this if your nodes elect a leader.
    leaderless: true,
  },
});
`;
}

export function protocolTestSource(name: string, surroundings: UserProject): string {
  return `/// <reference types="node" />
import assert from 'node:assert/strict';
${testImportLine(surroundings)}
import { executeRun, loadCatalogue, runOptions } from 'assay';

test('${name} is linearizable without faults', async () => {
  const record = await executeRun(
    runOptions({ system: '${name}', nemeses: [], timeLimitMs: 10_000, seed: 1 }),
    ${environmentSource()},
  );
  assert.equal(record.verdict, 'valid', record.narrative.join(' '));
});

test('${name} is linearizable while nodes crash and the network is partitioned', async () => {
  const record = await executeRun(
    runOptions({
      system: '${name}',
      nemeses: [
        { name: 'partition', options: {} },
        { name: 'kill', options: {} },
      ],
      timeLimitMs: 20_000,
      seed: 1,
    }),
    ${environmentSource()},
  );
  assert.equal(record.verdict, 'valid', record.narrative.join(' '));
  assert.ok((record.counts.faults.cut?.confirmed ?? 0) > 0, 'no partition was confirmed');
});
`;
}
