import {
  AssayError,
  defineSystem,
  durationMs,
  flag,
  numberOption,
  patchOf,
  pbftTraceSpecification,
  type System,
  wholeNumber,
  z,
} from 'assay/plugin';
import { PBFT_MUTANTS } from '../consensus/mutants/pbft.js';
import { markAsPatched } from '../consensus/patches/effects.js';
import { loadPatched } from '../consensus/patches/load.js';
import {
  AUTHENTICATIONS,
  createPbft,
  createReplica,
  DEFAULT_PBFT_OPTIONS,
  PBFT_READ_MODES,
  quorumsOf,
} from '../consensus/pbft/index.js';
import { PbftClient } from './pbft/client.js';
import { electionTimeoutUnfit } from './shared/election-timeout.js';
import { hostedDigest, hostedStatus } from './shared/hosted-status.js';

const defaults = DEFAULT_PBFT_OPTIONS;

/** The smallest cluster that tolerates a traitor: n = 3f+1 with f = 1. */
const LEAST_NODES = 4;

const options = z
  .object({
    authentication: z
      .enum(AUTHENTICATIONS)
      .default(defaults.authentication)
      .describe('how normal-case messages are authenticated: Ed25519 signatures, or vectors of MACs'),
    reads: z
      .enum(PBFT_READ_MODES)
      .default('ordered')
      .describe(
        'how reads are served: ordered like other requests, or answered immediately and accepted if a quorum of replies match (§5.1.3)',
      ),
    faultyClients: flag(false).describe(
      'whether clients first send each request with MACs that are wrong for f replicas; no effect with signatures',
    ),
    lateDuplicates: flag(false).describe(
      'clients resend some requests that were already answered, and record the second answer',
    ),
    mutant: z
      .enum(PBFT_MUTANTS.map(({ name }) => name))
      .optional()
      .describe('a known bug to enable'),
    viewChangeTimeoutMs: durationMs(defaults.viewChangeTimeoutMs).describe(
      'how long a replica waits for a request to execute before it starts a view change; doubles with each failed view',
    ),
    retryMs: durationMs(500).describe(
      'how long a client waits for an answer before it sends its request to all replicas',
    ),
    statusMs: durationMs(defaults.statusMs).describe(
      'time between status messages, which tell other replicas what to send again',
    ),
    checkpointInterval: numberOption(defaults.checkpointInterval, { min: 1 }).describe(
      'number of request batches between checkpoints',
    ),
    logWindow: numberOption(defaults.logWindow, { min: 2 }).describe(
      'maximum number of sequence numbers in use above the stable checkpoint',
    ),
    batchRequests: numberOption(defaults.batchRequests, { min: 1 }).describe('maximum number of requests in a batch'),
    batchesInFlight: numberOption(defaults.batchesInFlight, { min: 1 }).describe(
      'maximum number of batches in progress before the primary makes new requests wait',
    ),
    batchIntervalMs: durationMs(defaults.batchIntervalMs).describe(
      'minimum time between two batches: requests that arrive in between share a batch and its signatures',
    ),
    stateChunkCharacters: wholeNumber(defaults.stateChunkCharacters, { min: 128, max: 1_000_000 })
      .meta({ drawn: [1024, 1024, defaults.stateChunkCharacters] })
      .describe('chunk size for state transfers between replicas'),
    maxSessions: wholeNumber(defaults.maxSessions, { min: 1 })
      .meta({ drawn: false })
      .describe(
        'number of clients whose last reply a replica remembers; a value below the default also makes clients change their ids often',
      ),
  })
  .refine(({ checkpointInterval, logWindow }) => logWindow >= 2 * checkpointInterval, {
    path: ['logWindow'],
    message:
      'must be at least twice the checkpoint interval: otherwise all replicas wait for each stable checkpoint (§4.3)',
  });

export default defineSystem({
  name: 'pbft',
  description: 'The reference PBFT over a key-value store: tolerates f traitors among 3f+1 nodes.',
  options,
  offers: [
    ...['read', 'write', 'cas', 'append', 'txn', 'open', 'transfer'],
    ...['add', 'enqueue', 'dequeue', 'increment', 'generate'],
  ],
  defaultNodes: LEAST_NODES,
  node: {
    kind: 'hosted',
    keys: true,
    hidesSignatures: true,
    corruptible: true,
    create({ id, nodes, random, keys, options: given }) {
      if (nodes.length < LEAST_NODES) {
        throw new AssayError('bad-argument', `pbft needs at least ${LEAST_NODES} nodes, not ${nodes.length}`);
      }
      if (!keys) throw new AssayError('harness', `the pbft node ${id} was given no keys`);
      const {
        reads: _,
        retryMs: __,
        faultyClients: ___,
        lateDuplicates: _late,
        mutant,
        ...chosen
      } = options.parse(given);
      const patch = patchOf(PBFT_MUTANTS, mutant);
      const core = loadPatched({ createPbft, createReplica }, 'src/consensus/pbft/index.ts', patch);
      const context = { id, nodes, keys, random, options: { ...defaults, ...chosen } };
      // Apply the bug only to the honest replica, so that its effects are not counted in messages that a traitor
      // fabricates.
      return core.createReplica(context, (honest) => markAsPatched(core.createPbft(honest), patch));
    },
  },
  client: (context) => {
    const { identities } = context;
    if (!identities)
      throw new AssayError(
        'harness',
        'clients of pbft need keys to authenticate their requests, but this cluster does not generate keys',
      );
    const patch = patchOf(PBFT_MUTANTS, context.options.mutant);
    return new (loadPatched({ PbftClient }, 'src/systems/pbft/client.ts', patch).PbftClient)({
      ...context,
      identities,
    });
  },
  status: hostedStatus,
  specification: ({ authentication, checkpointInterval, logWindow, statusMs, viewChangeTimeoutMs }) => ({
    name: 'pbft',
    complete: true,
    authentication,
    checkpointInterval,
    logWindow,
    statusMs,
    viewChangeTimeoutMs,
  }),
  promises: {
    consistency: 'linearizable',
    byzantine(given, nodes) {
      const { faulty, quorum } = quorumsOf(nodes);
      // An adapter that spreads this one may give a smaller quorum in its `steadiness`.
      const stated = (this as Pick<System, 'steadiness'>).steadiness?.(given, nodes)?.quorum ?? quorum;
      return { traitors: faulty, quorum: Math.min(quorum, stated), durable: true };
    },
    steadiness({ authentication, faultyClients, viewChangeTimeoutMs }, nodes) {
      // Promise nothing with faulty clients and MACs. A request that the primary cannot authenticate makes the backups
      // of a correct PBFT change the view.
      if (faultyClients && authentication === 'macs') return undefined;
      const { quorum } = quorumsOf(nodes);
      // All nodes beyond a quorum may be down, which can be more than f, and may be the primaries of views in a row. The
      // replicas wait out each of these views, and each doubles the timeout.
      return {
        quorum,
        electionMs: viewChangeTimeoutMs * (2 ** (nodes - quorum) - 1),
        backsOff: true,
        toleratedStallMs: viewChangeTimeoutMs / 2,
      };
    },
    // Allow 100 status intervals: a replica requests missing data once per status message, and fetching a state takes
    // dozens of requests.
    catchUpMs: ({ statusMs }) => 100 * statusMs,
    atRestMs({ authentication, faultyClients, lateDuplicates, viewChangeTimeoutMs, batchIntervalMs }) {
      // Promise nothing with faulty clients or late duplicates. A late duplicate may never be answered, because
      // replicas ignore it once they have executed a later request.
      if (lateDuplicates || (faultyClients && authentication === 'macs')) return undefined;
      // Promise nothing if the timeout is too short for a request to commit. A request waits for the next batch, which
      // takes up to 30 ms to commit.
      return viewChangeTimeoutMs < 2 * (batchIntervalMs + 30) ? undefined : viewChangeTimeoutMs;
    },
  },
  limits: {
    leastNodes: LEAST_NODES,
    unfit({ viewChangeTimeoutMs, retryMs, statusMs, batchIntervalMs }, run) {
      const { operationTimeoutMs } = run;
      for (const [option, value] of Object.entries({ retryMs, statusMs })) {
        if (value < 1) return { option, reason: 'must be at least 1 ms' };
      }
      const givenUp = `clients give up after ${operationTimeoutMs}ms (--operation-timeout)`;
      if (retryMs >= operationTimeoutMs) {
        return { option: 'retryMs', reason: `${givenUp}, before they ask any replica other than the primary` };
      }
      if (2 * batchIntervalMs >= operationTimeoutMs) {
        return {
          option: 'batchIntervalMs',
          reason: `${givenUp}, but a request may have to wait for two batch intervals`,
        };
      }
      return electionTimeoutUnfit('viewChangeTimeoutMs', viewChangeTimeoutMs, run);
    },
    varies: true,
    // At most one client per session slot. More would evict each other's sessions before using them.
    mostClients: ({ maxSessions }) => maxSessions,
    takesAnyJson: true,
    // A batch takes up to 30 ms to commit.
    leastThroughput: ({ batchRequests, batchIntervalMs, batchesInFlight }) =>
      (1000 * batchRequests) / Math.max(batchIntervalMs, 30 / batchesInFlight),
    ignores: ({ authentication }) => ({ faultyClients: authentication !== 'macs' && 'it needs --authentication macs' }),
  },
  observation: {
    stateDigest: hostedDigest,
    words: {
      leader: 'primary',
      candidate: 'waiting',
      candidateMeans: 'waiting for a view to begin',
      follower: 'backup',
      term: 'view',
      change: 'view change',
      progress: 'executed',
    },
    traceSpecification: pbftTraceSpecification,
    mutants: PBFT_MUTANTS,
  },
});
