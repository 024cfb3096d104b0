import { z } from 'zod';
import { failureSchema } from './schedule.js';

const natural = z.number().int().nonnegative();

/** How many `times` a failure occurred, and how often each trigger was `near` it and was the `closest`. */
export const triggerCountsSchema = z.object({
  times: natural,
  triggers: z.array(z.object({ name: z.string(), near: natural, closest: natural })),
  /** Where faults had done their harm before it, the likeliest first. */
  places: z.array(z.string()).optional(),
});

/** All runs of a hunt that had a failure, also those that count for another. */
export const failureOccurrenceSchema = failureSchema.extend({
  headline: z.string(),
  runs: natural,
  /** The names of the failures that each of these runs had too, and of those that came earlier in each. */
  beside: z.array(z.string()),
  behind: z.array(z.string()),
  /** Those that its node had just before, in each. */
  atOnce: z.array(z.string()),
  /** The files that its node read after a power failure had undone a rename to them, in each. */
  staleFiles: z.array(z.string()).readonly().optional(),
  ...triggerCountsSchema.shape,
});

export type TriggerCounts = z.infer<typeof triggerCountsSchema>;
export type FailureOccurrence = z.infer<typeof failureOccurrenceSchema>;
