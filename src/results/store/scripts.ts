// The scripts in Raft's words that a schedule keeps, and the steps that a failed run has played.

import { z } from 'zod';
import { RAFT_STEPS } from '../../core/contracts/raft-steps.js';

/** The options of the nemesis that plays the script, whichever it has. */
export const storedScriptSchema = z.looseObject({ script: z.string() });

export type StoredScript = z.infer<typeof storedScriptSchema>;

export const playedStepSchema = z.object({ text: z.string(), timeUs: z.number(), isStalled: z.boolean().optional() });

export type PlayedStep = z.infer<typeof playedStepSchema>;

export const playedScriptSchema = z.object({
  /** For each attempt: its steps, with the times at which they began. */
  attempts: z.array(z.array(playedStepSchema)),
  /** Absent if the run has ended first. */
  endedUs: z.number().optional(),
});

interface NamedOptions {
  readonly name: string;
  readonly options: Record<string, unknown>;
}

/** The nemeses that a run plays: its own, or one for each script of its schedule. */
export function playedNemeses<Nemesis extends NamedOptions>(run: {
  readonly nemeses: Nemesis[];
  readonly schedule?: { readonly scripts?: readonly StoredScript[] | undefined } | undefined;
}): (Nemesis | NamedOptions)[] {
  return run.schedule?.scripts?.map((options) => ({ name: RAFT_STEPS, options })) ?? run.nemeses;
}

/** Whether a schedule fixes the times of the run's faults. One with scripts does not: its steps wait for their goals. */
export function isTimed({ schedule }: Pick<Parameters<typeof playedNemeses>[0], 'schedule'>): boolean {
  return schedule !== undefined && schedule.scripts === undefined;
}
