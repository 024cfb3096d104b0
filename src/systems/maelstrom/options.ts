import { durationMs, flag, wholeNumber, z } from 'assay/plugin';
import { TOPOLOGIES } from './topology.js';

export const optionsSchema = z.object({
  bin: z.string().optional().describe('the program that each node runs: a path, or a command in PATH'),
  args: z.string().optional().describe("the program's arguments, as in a shell: \"--id 7 'two words'\""),
  lockStep: flag(false).describe('the program takes its time and its seed from the simulator'),
  native: flag(false).describe('the simulator runs a script under the real `node`, not in its sandbox'),
  durable: flag(false).describe('nodes keep their state in their folder, so they must survive a kill'),
  traitors: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .describe('number of traitors that the nodes tolerate; above 0, hunts in the simulator include traitors'),
  status: flag(false).describe(
    'nodes answer the message `status`; otherwise Assay infers the leader from their traffic',
  ),
  firstNode: wholeNumber(0, { min: 0, max: 1 }).describe('0: nodes are n0, n1, …; 1: they are n1, n2, …'),
  latency: durationMs(0).describe('mean delay of messages between nodes, and to and from services'),
  latencyDist: z
    .enum(['constant', 'uniform', 'exponential'])
    .default('constant')
    .describe('how the message delay varies'),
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
    .describe('maximum number of messages between servers per operation'),
  availability: z.coerce
    .string()
    .transform((given) => (given === 'total' ? 1 : given === '' ? Number.NaN : Number(given)))
    .refine((share) => share >= 0 && share <= 1, 'give `total` or a share from 0 to 1')
    .optional()
    .describe('minimum share of operations that must succeed: 0 to 1, or total'),
});

export type Options = z.output<typeof optionsSchema>;
