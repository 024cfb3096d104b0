import { type Answer, AssayError, defineSystem, type NodeId, type NodeStatus, type Program } from 'assay/plugin';
import { wordsOf } from './maelstrom/arguments.js';
import { MaelstromExchange, type Order } from './maelstrom/exchange.js';
import { type Options, optionsSchema } from './maelstrom/options.js';
import { raftJudges } from './maelstrom/raft/judges.js';
import { weaknessesOf } from './maelstrom/weaknesses.js';
import { MAELSTROM_WORKLOADS, PLAIN_OPERATIONS } from './maelstrom/workloads/index.js';

const STATUS_TIMEOUT_MS = 1000;

export default defineSystem({
  name: 'maelstrom',
  description:
    "Any program that speaks Maelstrom's protocol (JSON lines on stdin and stdout). Pass it with --bin ./node.py.",
  options: optionsSchema,
  offers: PLAIN_OPERATIONS,
  node: {
    kind: 'program',
    knowsTraitors: true,
    program: (options) => programOf(options as Options),
    protocol(options, readText) {
      const judges = raftJudges(options as Options, readText);
      return { connect: (wires) => new MaelstromExchange(wires, options as Options, judges(wires)) };
    },
  },
  client({ id, place: index = Number(id.slice(1)), nodes, requests, timeoutMs }) {
    // As in Maelstrom, a client stays with one node and never retries.
    const own = nodes[index % nodes.length] as NodeId;
    return {
      async invoke(operation): Promise<Answer> {
        const node = operation.node ?? own;
        const body: Order = { client: id, operation };
        const reply = await requests.request(node, { method: 'POST', path: '/', body, timeoutMs });
        if (reply.kind === 'answered') return reply.body as Answer;
        return { type: reply.kind === 'refused' ? 'fail' : 'info', error: reply.error, node };
      },
    };
  },
  async status(requests, node) {
    const reply = await requests.request(node, { method: 'GET', path: '/status', timeoutMs: STATUS_TIMEOUT_MS });
    return reply.kind === 'answered' ? (reply.body as NodeStatus) : { up: false };
  },
  promises: { byzantine: ({ traitors, durable }) => (traitors ? { traitors, durable } : undefined) },
  limits: {
    ownWorkloads: MAELSTROM_WORKLOADS.map(({ workload }) => workload),
    firstNode: ({ firstNode }) => (firstNode === 0 ? 0 : 1),
    stickyClients: true,
    mayFailUnder: weaknessesOf,
    // The defaults are generous because Maelstrom nodes are often scripts whose elections take 2 to 4 s.
    runDefaults: { timeLimitMs: 30_000, recoveryMs: 30_000, rate: 50, operationTimeoutMs: 2000 },
  },
  observation: { guessesRoles: ({ status }) => !status },
});

function programOf({ bin, args = '', lockStep, native }: Options): Program {
  if (bin) return { file: bin, args: wordsOf(args), lockStep, native };
  throw new AssayError(
    'bad-option',
    'maelstrom needs the program that each node runs',
    'Name it: --bin ./node.py. `assay new node NAME --language python` creates an example node.',
  );
}
