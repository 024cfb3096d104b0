import { type CrashEvent, provenCrashIn, type RunEvent } from '../../core/history/events.js';
import type { ProbeResult } from '../../core/ports/probe.js';
import { eventWithoutSecrets } from './secrets.js';

/**
 * The event without its text for people: errors, notes, the details of probes, and logs. Two runs have the same events
 * if these fields are equal, so that text can be reworded.
 *
 * @returns the event itself if it has no such text, and undefined if it has nothing else
 */
export function structuredFieldsOf(event: RunEvent): object | undefined {
  switch (event.kind) {
    case 'fail':
    case 'info':
      return { ...event, error: undefined };
    case 'fault':
      return { ...event, probe: fieldsOfProbe(event.probe) };
    case 'crash':
      return fieldsOfCrash(event);
    case 'note': {
      const { kind, timeUs, excuse, crash, traitors, recovered, tcpWaitsUntilUs, tcpWaits } = event;
      // Which lines of a log look like a failure is a matter of their text.
      if (crash && !provenCrashIn(event)) return undefined;
      if ((excuse ?? crash ?? traitors ?? recovered ?? tcpWaitsUntilUs ?? tcpWaits) === undefined) return undefined;
      return {
        kind,
        timeUs,
        excuse,
        crash: crash && fieldsOfCrash(crash),
        traitors,
        recovered,
        tcpWaitsUntilUs,
        tcpWaits,
      };
    }
    case 'invoke':
    case 'ok':
    case 'status':
    case 'digest':
    case 'assertion':
    case 'phase':
    case 'trace':
      return event;
  }
}

/** Whether two events of a history differ at most in their text and their secrets. */
export function haveSameFields(one: RunEvent, other: RunEvent): boolean {
  const text = (event: RunEvent) => JSON.stringify(structuredFieldsOf(event));
  return text(one) === text(other) || text(eventWithoutSecrets(one)) === text(eventWithoutSecrets(other));
}

function fieldsOfProbe({ confirmed, accepted, hits, forced, refusals, endedTwins }: ProbeResult): object {
  return {
    confirmed,
    accepted,
    hits: hits?.map(({ timeUs, node }) => ({ timeUs, node })),
    forced,
    refusals: refusals?.map(({ leader, fromUs, toUs }) => ({ leader, fromUs, toUs })),
    endedTwins,
  };
}

function fieldsOfCrash({ kind, timeUs, node, cause, exitCode, hasSurvived }: CrashEvent): object {
  return { kind, timeUs, node, cause, exitCode, hasSurvived };
}
