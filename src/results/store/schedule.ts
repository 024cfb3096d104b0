import { z } from 'zod';
import type { Value } from '../../core/history/events.js';
import { METADATA_STEPS } from '../../core/ports/disk-loss.js';
import { DISK_ERRORS, type Fault, LOSE_ALL_UNSYNCED, POWER_DAMAGES, RESET_MOMENTS } from '../../core/ports/faults.js';
import { CHANGE_STAGES } from '../../core/ports/membership.js';
import { MESSAGE_KINDS } from '../../core/ports/message-patterns.js';
import { TREASONS } from '../../core/ports/traitors.js';
import { storedScriptSchema } from './scripts.js';
import { setupSchema } from './setup.js';

const nodes = z.array(z.string()).min(1).readonly();
const links = z.array(z.strictObject({ from: z.string(), to: z.string() })).readonly();
const whole = z.number().int().optional();
const patterns = z
  .array(
    z.strictObject({
      kind: z.enum(MESSAGE_KINDS).optional(),
      term: z.number().optional(),
      belowTerm: z.number().optional(),
      minIndex: whole,
      maxIndex: whole,
      minPrevious: whole,
      granted: z.boolean().optional(),
    }),
  )
  .readonly()
  .optional();
const cutLinks = z
  .array(
    z.strictObject({
      from: z.string(),
      to: z.string(),
      passes: patterns,
      holds: patterns,
      loses: z.boolean().optional(),
    }),
  )
  .readonly();
const via = z.string().optional();
const probability = z.number().min(0).max(1);
const milliseconds = z.number().nonnegative();
const nth = z.number().int().min(1);
const timeUs = z.number().int().nonnegative();

export const faultSchema: z.ZodType<Fault> = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('kill'), nodes, graceMs: milliseconds.optional() }),
  z.object({ kind: z.enum(['disk-full', 'disk-unreadable', 'bit-flip']), nodes }),
  z.object({
    kind: z.literal('power'),
    nodes,
    damage: z
      .array(z.enum([...POWER_DAMAGES, LOSE_ALL_UNSYNCED]))
      .readonly()
      .optional(),
  }),
  z.object({
    kind: z.literal('pause'),
    nodes,
    requestsFirst: z.boolean().optional(),
    oneThread: z.boolean().optional(),
  }),
  z.object({ kind: z.literal('late-requests'), nodes, probability, byMs: milliseconds }),
  z.object({ kind: z.literal('disk-slow'), nodes, byMs: milliseconds, isHeld: z.literal(true).optional() }),
  z.object({ kind: z.literal('slow-apply'), nodes, byMs: milliseconds }),
  z.object({
    kind: z.literal('disk-error'),
    nodes,
    call: z.enum(['write', 'sync']),
    nth,
    error: z.enum(DISK_ERRORS),
    dropsPages: z.boolean().optional(),
  }),
  z.object({ kind: z.literal('reset'), links, moment: z.enum(RESET_MOMENTS), nth }),
  z.object({ kind: z.literal('clock-jump'), nodes, byMs: z.number() }),
  z.object({ kind: z.literal('clock-rate'), nodes, rate: z.number().positive() }),
  z.object({ kind: z.literal('transfer-leadership'), nodes: z.tuple([z.string()]), via }),
  z.object({
    kind: z.literal('remove-member'),
    nodes,
    wipe: z.boolean(),
    staysAt: z.enum(CHANGE_STAGES).optional(),
    via,
  }),
  z.object({ kind: z.literal('maintenance'), nodes, action: z.string() }),
  z.object({ kind: z.literal('upgrade'), nodes, options: z.record(z.string(), z.unknown()) }),
  z.object({ kind: z.literal('byzantine'), nodes, behaviour: z.enum(TREASONS), against: z.array(z.string()) }),
  z.object({
    kind: z.literal('cut'),
    links: cutLinks,
    breaksAfterMs: milliseconds.optional(),
    step: z.string().optional(),
  }),
  z.object({ kind: z.literal('delay'), links, meanMs: milliseconds, jitterMs: milliseconds }),
  z.object({ kind: z.enum(['loss', 'duplicate']), links, probability }),
  z.object({ kind: z.literal('reorder'), links, probability, byMs: milliseconds }),
]);

/** The `nth` such event since `sinceUs`, which came at `atUs`. */
const landmarkSchema = z.strictObject({ event: z.string(), sinceUs: timeUs, nth: nth.optional(), atUs: timeUs });

const lossSchema = z.union([
  z.strictObject({
    node: z.string(),
    path: z.string(),
    bytes: nth,
    from: z.number().int().min(0).exactOptional(),
    hasGap: z.literal(true).exactOptional(),
  }),
  z.strictObject({ node: z.string(), path: z.string(), step: z.enum(METADATA_STEPS) }),
]);

/** The operations are those of the violation, named by their `atUs`. If it has none, they are all updates. */
const metSchema = z.strictObject({
  leader: z.string().optional(),
  /** Operations that had succeeded. */
  done: z.array(timeUs).optional(),
  underWay: z.array(timeUs).optional(),
  /** Only for the last fault: operations that succeeded afterwards, but for the one with the wrong result. */
  later: z.array(timeUs).optional(),
  /** What a power failure lost, if the disk did not allow what it aimed at. */
  lost: z.array(lossSchema).optional(),
});

const scheduledFaultSchema = z
  .strictObject({
    fromUs: timeUs,
    /** When the fault is healed, but never before its probe has ended. Null: it lasts to the end of the run. */
    untilUs: timeUs.nullable(),
    /** The nemesis that chose the fault. Only a label. */
    nemesis: z.string(),
    fault: faultSchema,
    /**
     * From `fromUs` on, the fault waits until this node enters this function or makes this file operation, by default
     * for the first time. Its end moves by as much as its beginning.
     */
    at: z
      .strictObject({ node: z.string(), function: z.string(), entry: z.number().int().min(1).optional() })
      .optional(),
    /**
     * The leader when the fault began. If another node leads at that point of a replay, the two nodes are swapped in
     * this fault and all later ones.
     */
    leader: z.string().optional(),
    /** The event just before the fault. If a changed program comes to it sooner or later, the fault begins so too. */
    after: landmarkSchema.optional(),
    /** What a power failure loses, as nearly as the disk allows. Other files lose nothing. Absent: the seed decides. */
    lost: z.array(lossSchema).optional(),
    /** What the fault met on the way to the violation. It changes no event. */
    met: metSchema.optional(),
  })
  .refine(({ fromUs, untilUs }) => untilUs === null || untilUs >= fromUs, {
    path: ['untilUs'],
    message: 'must not be before fromUs',
  });

/** Which rule a run broke (`CommitQuorum`, `stale-read`), which checker noticed it, and at which kind of step. */
export const failureSchema = z.object({ rule: z.string(), checker: z.string(), place: z.string().optional() });

const scheduledOperationSchema = z
  .strictObject({
    atUs: timeUs,
    /** Its zero-based index among the operations that the workload draws. */
    number: z.number().int().min(0).max(10_000_000).optional(),
    /** In a run with several workloads: the one that it belongs to. Default: they take turns. */
    workload: z.string().optional(),
    /** With `number` and `workload`: its index among the operations that this workload draws. Default: the next. */
    ownNumber: z.number().int().min(0).max(10_000_000).optional(),
    /** With `number`: the node to ask. Default: the client's choice. */
    node: z.string().optional(),
    /** One that the workload does not draw, such as a read of an audit. */
    operation: z
      .strictObject({
        f: z.string(),
        key: z.string().exactOptional(),
        value: z.custom<Value>().exactOptional(),
        node: z.string().exactOptional(),
      })
      .optional(),
  })
  .refine(({ number, operation }) => (number === undefined) !== (operation === undefined), {
    path: ['number'],
    message: 'exactly one of "number" and "operation" is required',
  });

/** A test command, by `TEMPLATE/FILE`. One without a time starts as soon as its prefix allows. Default: any machine that has it. */
const scheduledCommandSchema = z.strictObject({
  atUs: timeUs.optional(),
  name: z.string(),
  machine: z.string().optional(),
});

function isRising(numbers: readonly number[], by: number): boolean {
  return numbers.every((number, index) => number >= (numbers[index - 1] ?? -by) + by);
}

/**
 * Faults and operations at fixed times, relative to the start of the load, or else scripts in Raft's words. A schedule replaces
 * a run's nemeses.
 */
export const scheduleSchema = z.strictObject({
  /** The violation that the schedule is meant to show. The run's story ends with it. */
  shows: failureSchema.strict().optional(),
  faults: z.array(scheduledFaultSchema),
  /** Played in this order, in place of faults and operations. The last one leads to the violation. */
  scripts: z.array(storedScriptSchema).min(1).optional(),
  /** The operations to invoke. The workload is told that the others that it draws failed. Absent: all, at the run's rate. */
  operations: z
    .array(scheduledOperationSchema)
    .refine((all) => {
      const [times, numbers] = [all.map(({ atUs }) => atUs), all.flatMap(({ number }) => number ?? [])];
      return isRising(times, 0) && isRising(numbers, 1);
    }, 'must be sorted by time, with increasing numbers')
    .optional(),
  /** The test commands to run. Each waits for its time, and until its prefix allows it. Absent: the seed draws them. */
  commands: z.array(scheduledCommandSchema).optional(),
  /** The numbers of the operations before which the workload takes fresh keys. */
  renewals: z.array(z.number().int().min(0)).optional(),
  /**
   * Simpler operations in place of the drawn ones with these numbers. Each step of a `path` chooses among those that the
   * workload offers for the one before.
   */
  simpler: z
    .array(z.strictObject({ number: z.number().int().min(0), path: z.array(z.number().int().min(0)) }))
    .optional(),
  /** Changing this number gives the cluster different timeouts and delays, but the same operations. */
  timing: z.number().int().nonnegative().optional(),
  /**
   * The leader when the load began. With it, the nodes of operations, of `at` and of `after` are swapped as those of the
   * faults are, from the start of the load on.
   */
  firstLeader: z.string().optional(),
  /** The load begins this much later, and so meets the cluster's timers a little differently. */
  delayUs: timeUs.optional(),
  /** The hash of the guest's program with which the schedule showed its violation. */
  programHash: z.string().optional(),
  /** The simulator's `REVISION` when it last showed its violation. Absent in schedules of the first revision. */
  revision: z.number().int().optional(),
  /** The setup with which it last showed its violation. It changes no event. */
  failedOn: setupSchema.optional(),
});

export type Schedule = z.infer<typeof scheduleSchema>;
export type ScheduledFault = Schedule['faults'][number];
export type ScheduledOperation = z.infer<typeof scheduledOperationSchema>;
export type ScheduledCommand = z.infer<typeof scheduledCommandSchema>;
export type AnchorEvent = z.infer<typeof landmarkSchema>;
export type StateAtFault = z.infer<typeof metSchema>;
export type FailureId = z.infer<typeof failureSchema>;
