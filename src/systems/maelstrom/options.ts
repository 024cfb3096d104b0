import { durationMs, flag, wholeNumber, z } from 'assay/plugin';
import { TOPOLOGIES } from './topology.js';

export const optionsSchema = z.object({
  bin: z.string().optional().describe('the program that each node runs: a path, or a command in PATH'),
  args: z.string().optional().describe("the program's arguments, as in a shell: \"--id 7 'two words'\""),
  lockStep: flag(false).describe(
    'the program gets the current time and its random seed from the simulator (`assay docs lock-step`)',
  ),
  native: flag(false).describe('the simulator runs a script under the real `node`, not in its sandbox'),
  durable: flag(false).describe(
    'declares that nodes store their state on disk, in their working folder, and must recover it after a kill',
  ),
  traitors: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .describe(
      'number of traitors (Byzantine nodes) that the cluster tolerates; if above 0, hunts in the simulator turn nodes into traitors',
    ),
  status: flag(false).describe(
    'declares that nodes answer `status` requests; otherwise Assay infers the leader from their traffic',
  ),
  firstNode: wholeNumber(0, { min: 0, max: 1 }).describe(
    'number of the first node: 0 names the nodes n0, n1, …, and 1 names them n1, n2, …',
  ),
  latency: durationMs(0).describe('mean delay of messages between nodes, and to and from services'),
  latencyDist: z
    .enum(['constant', 'uniform', 'exponential'])
    .default('constant')
    .describe('probability distribution of the message delay'),
  topology: z
    .enum(TOPOLOGIES)
    .default('grid')
    .describe('the topology that Assay sends to the nodes in the `broadcast` workload'),
  duplicateRequests: flag(false).describe(
    'faults may also duplicate client requests that one node forwards to another',
  ),
  mapping: z
    .string()
    .default('auto')
    .describe(
      "how Assay recognizes Raft messages in order to check them: auto (detect them), none (skip the check), tutorial (named as in Maelstrom's Raft tutorial), or a JSON file with your own names",
    ),
  maxMsgsPerOp: z.coerce
    .number()
    .min(0)
    .optional()
    .describe('the run is invalid if servers exchange more than this many messages per operation, on average'),
  availability: z.coerce
    .string()
    .transform((given) => (given === 'total' ? 1 : given === '' ? Number.NaN : Number(given)))
    .refine((share) => share >= 0 && share <= 1, 'give `total` or a share from 0 to 1')
    .optional()
    .describe('minimum share of operations that must succeed: a number from 0 to 1, or "total" for all operations'),
});

export type Options = z.output<typeof optionsSchema>;
