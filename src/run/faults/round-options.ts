import { z } from 'zod';
import { durationMs } from '../../core/contracts/options.js';
import type { Random } from '../../core/kernel/random.js';
import { CUES } from './cues.js';

const DURATION_MS = 3000;

/** Options that the runner adds to every nemesis: when a round begins, how long it lasts, and how many follow. */
export const ROUND_OPTIONS = {
  interval: durationMs(4000).describe('mean pause between rounds of faults'),
  duration: z
    .union([z.literal('any'), durationMs(DURATION_MS)])
    .default(DURATION_MS)
    .meta({ unit: 'ms' })
    .describe('how long the faults of a round last; any: a different time in each round, from 50ms to 15s'),
  rounds: z.coerce.number().int().min(0).default(0).describe('number of rounds; 0: as many as fit into the run'),
  cue: z
    .enum(['none', ...CUES])
    .default('none')
    .describe(
      'begin each round right after a node has acknowledged an update, sent a new type of message, used its disk, gone on from one synced write to the next, stored something around the hold of a thread, begun to rejoin the cluster, or sent messages in a rare order',
    ),
  order: z
    .string()
    .regex(/^[\w.-]+\/[\w.-]+$/, 'must be two kinds of messages, such as RequestVote/AppendEntries')
    .optional()
    .describe(
      'with cue=rare: wait only for a node that sends these two kinds of messages one after the other, as in A/B',
    ),
  at: z
    .string()
    .min(1)
    .optional()
    .describe(
      'begin each round as a Linux program in the simulator enters this function; any: each function in turn; rare: one that seldom runs',
    ),
  entry: z.coerce
    .number()
    .int()
    .min(1)
    .max(100_000)
    .optional()
    .describe('with at: which entry of the function on one node begins the round; default: the next'),
  after: z
    .enum(['none', 'calm', 'fault', 'heal', 'election', 'leader', 'rounds', 'episode', 'quorum'])
    .default('none')
    .describe(
      'play one round in a sequence: once the cluster serves, after the previous fault has begun or ended, at the next leader, at the leader of the nodes without a fault, or after all rounds; episode: in its audit; quorum: leave bare quorums to an episode and its audit',
    ),
  until: z
    .enum(['none', 'served', 'previous', 'next', 'end', 'evidence'])
    .default('none')
    .describe(
      'in a sequence, the duration begins only when the other nodes serve, the previous fault ends, the next step with after=leader begins, the sequence ends, or the run has its evidence',
    ),
  episode: z.coerce
    .number()
    .int()
    .min(0)
    .default(0)
    .describe('play only in the episode with this number, by default one round; 0: throughout the run'),
  load: z
    .enum(['all', 'reads', 'updates', 'none'])
    .default('all')
    .describe('what clients do during the faults of its episode; after reads or none, they read before they write'),
};

export type RoundOptions = z.output<z.ZodObject<typeof ROUND_OPTIONS>>;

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
