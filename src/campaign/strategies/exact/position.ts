import { z } from 'zod';

const natural = z.number().int().nonnegative();

/** The next run of the systematic search. */
const placeSchema = z.object({
  /** The search is trying the schedules with up to this many faults, and has tried so many of them. */
  faults: z.number().int().positive(),
  tried: natural,
  /** For each fault of the run, its index among those that could be added. */
  path: z.array(natural),
});

/** Where an exploration goes on. */
export const positionSchema = z.object({
  /** Hash of the moments of the run without faults. With other moments, a path would mean another schedule. */
  fingerprint: z.number().optional(),
  systematic: placeSchema,
  /** Number of turns that are over, and of the runs of the next one that were counted. */
  turns: natural,
  runsOfTurn: natural,
});

export type Place = z.infer<typeof placeSchema>;
export type Position = z.infer<typeof positionSchema>;

export const BEGINNING: Position = { systematic: { faults: 1, tried: 0, path: [] }, turns: 0, runsOfTurn: 0 };
