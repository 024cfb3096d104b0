import { z } from 'zod';
import { durationMs } from '../../core/contracts/options.js';
import type { Random } from '../../core/kernel/random.js';

/**
 * Events right after which a round of faults can begin. None needs a trace.
 *
 * - `ack`: a node has told a client that its update succeeded.
 * - `message`: a node has begun to send another type of message on a link, such as a vote or a new leader's first entries.
 *   If the nemesis names a type: a node has sent any message of that type.
 * - `disk`: a guest has changed or synced a file. The fault falls before its next step.
 * - `between`: a guest has synced one change, and begun the next before it has sent a message.
 * - `hold`: a node may have stored half of a held thread's work. It has synced while that thread kept it from answering, or
 *   has written a snapshot at the release.
 * - `stall`: a thread of a node has been paused.
 * - `join`: a removed node runs again, and has sent one of its first messages. It may be no member yet.
 * - `rare`: a node has sent two kinds of messages in an order that the run has hardly seen, or in the one that a nemesis names.
 */
export const CUES = ['ack', 'message', 'disk', 'between', 'hold', 'stall', 'join', 'rare'] as const;
export type Cue = (typeof CUES)[number];

/** The cues that only guests give. */
export const DISK_CUES: readonly Cue[] = ['disk', 'between'];

const DURATION_MS = 3000;

/** Options that the runner adds to every nemesis: when a round begins, how long it lasts, and how many follow. */
export const ROUND_OPTIONS = {
  interval: durationMs(4000).describe('average time that the nemesis waits between two faults'),
  duration: z
    .union([z.literal('any'), durationMs(DURATION_MS)])
    .default(DURATION_MS)
    .meta({ unit: 'ms' })
    .describe('how long each injected fault lasts; any: a different time for each injection, from 50ms to 15s'),
  rounds: z.coerce
    .number()
    .int()
    .min(0)
    .default(0)
    .describe('how many times to inject the fault; 0: as many as fit into the run'),
  cue: z
    .enum(['none', ...CUES])
    .default('none')
    .describe(
      'the trigger: inject each fault right after a node acknowledges an update (ack), sends a new type of message (message), uses its disk (disk), moves from one synced write to the next (between), stores data around a thread pause (hold), has a thread paused (stall), begins to rejoin the cluster (join), or sends messages in a rare order (rare)',
    ),
  type: z
    .string()
    .min(1)
    .optional()
    .describe(
      'with cue=message: inject the fault right after a node sends a message of this type, such as RequestVote; vote: a granted vote of Raft; acknowledgement: a successful response to AppendEntries',
    ),
  order: z
    .string()
    .regex(/^[\w.-]+\/[\w.-]+$/, 'must be two kinds of messages, such as RequestVote/AppendEntries')
    .optional()
    .describe('with cue=rare: two message types, written A/B; inject the fault when a node sends A and then B'),
  at: z
    .string()
    .min(1)
    .optional()
    .describe(
      'inject each fault when a Linux program in the simulator enters this function; any: each function in turn; own-code: the same without libraries; rare: a function that rarely runs; or right after a file operation, such as rename:state.json; any-file: the least tried one',
    ),
  entry: z.coerce
    .number()
    .int()
    .min(1)
    .max(100_000)
    .optional()
    .describe(
      'with at=FUNCTION: inject the fault when a node calls the function for the Nth time; default: at the next call',
    ),
  after: z
    .enum(['none', 'calm', 'fault', 'heal', 'election', 'leader', 'rounds', 'episode', 'quorum'])
    .default('none')
    .describe(
      "inject the fault once, as a step of a scripted scenario. calm: when the cluster serves clients; fault: after the previous fault begins; heal: after the previous fault ends; election: when a new leader is elected; leader: when a node without a fault is leader; rounds: after all repeated injections; episode: in the episode's data-loss check; quorum: leave only a minimal quorum for the episode and its data-loss check",
    ),
  until: z
    .enum(['none', 'served', 'previous', 'fault', 'next', 'end', 'evidence', 'deposed', 'timeout'])
    .default('none')
    .describe(
      'keep the fault active until this event, and then for its duration. deposed: another node leads in place of the one that it has hit; timeout: the clients give up the operations in flight. Only in a scripted scenario: served: the other nodes serve clients; previous: the previous fault ends; fault: the following step begins; next: the next step with after=leader begins; end: the scenario ends; evidence: the run has enough evidence for a verdict',
    ),
  victim: z.coerce
    .number()
    .int()
    .min(0)
    .default(0)
    .describe(
      'in a scripted scenario, the node to target from this step on. 1: the leader at its start; 2, 3 and so on: the other nodes, in a random order; 0: the same as before',
    ),
  episode: z.coerce
    .number()
    .int()
    .min(0)
    .default(0)
    .describe('the number of the episode in which to inject the fault (by default once); 0: inject throughout the run'),
  load: z
    .enum(['all', 'reads', 'updates', 'none', 'busy', 'watches', 'leases'])
    .default('all')
    .describe(
      'which operations clients send during the faults of the episode; if you choose reads or none, clients start with reads when the faults end; busy adds up to 300 operations, 150 a second; watches and leases add operations only to the workloads that have those',
    ),
};

export type RoundOptions = z.output<z.ZodObject<typeof ROUND_OPTIONS>>;

/** The values of `until` that need no other step, so that any round can have them. */
export type AwaitedEvent = Extract<RoundOptions['until'], 'deposed' | 'timeout'>;

export function isAwaitedEvent(until: RoundOptions['until'] | undefined): until is AwaitedEvent {
  return until === 'deposed' || until === 'timeout';
}

const SHORTEST_MS = 50;
export const LONGEST_ROUND_MS = 15_000;

/**
 * Draws how long a round lasts; about half of all rounds last less than a second. A short fault ends within an election
 * timeout, so that a node comes back while its peers still rely on what it promised. A long fault shows whether the
 * cluster keeps working without that node.
 */
export function drawDurationMs(random: Random): number {
  return Math.round(SHORTEST_MS * (LONGEST_ROUND_MS / SHORTEST_MS) ** random.float());
}
