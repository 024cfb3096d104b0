// A client that names its own session says in the name for which generation of the table of sessions it is meant (`Sessions.admit`).
// The name is authenticated with each request, so nobody can move an old request into a later generation.
import type { Outcome } from '../../core/history/events.js';

const EXPIRED = /^session-expired(?: in generation (\d+))?$/;

export function inGeneration(label: string, generation: number): string {
  return generation === 0 ? label : `${label}@${generation}`;
}

export function generationOf(client: string): number {
  return Number(/@(\d+)/.exec(client)?.[1] ?? 0);
}

/** The answer to a command without a session. Nobody knows any more whether it was executed before. */
export function expiredIn(generation: number): Outcome {
  return { type: 'info', error: generation === 0 ? 'session-expired' : `session-expired in generation ${generation}` };
}

/** The generation that such an answer tells. Undefined for all other outcomes. */
export function generationToldBy(outcome: Outcome): number | undefined {
  const told = outcome.type === 'info' ? EXPIRED.exec(outcome.error) : null;
  return told ? Number(told[1] ?? 0) : undefined;
}
