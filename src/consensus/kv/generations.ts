// Matches the error that {@link expiredIn} writes, and captures the generation of the session table.
//
// A client that names its own session puts that generation into the name, as in `label@2` (see `Sessions.admit`). The
// name is authenticated with each request, so nobody can replay an old request in a later generation.
import type { Outcome } from '../../core/history/events.js';

const EXPIRED = /^session-expired(?: in generation (\d+))?$/;

export function inGeneration(label: string, generation: number): string {
  return generation === 0 ? label : `${label}@${generation}`;
}

export function generationOf(client: string): number {
  return Number(/@(\d+)/.exec(client)?.[1] ?? 0);
}

/** The outcome of a command whose session has expired: the replicas no longer know whether they executed it before. */
export function expiredIn(generation: number): Outcome {
  return { type: 'info', error: generation === 0 ? 'session-expired' : `session-expired in generation ${generation}` };
}

/** Parses the generation out of an outcome from {@link expiredIn}. Undefined for all other outcomes. */
export function generationToldBy(outcome: Outcome): number | undefined {
  const told = outcome.type === 'info' ? EXPIRED.exec(outcome.error) : null;
  return told ? Number(told[1] ?? 0) : undefined;
}
