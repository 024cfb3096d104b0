import { ScheduleRecorder } from '../../../src/campaign/shrink/schedule-recorder.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import type { RunLimits } from '../../../src/run/context/run-limiter.js';
import { performTrial } from '../../../src/run/execution/trial.js';

export const CATALOGUE = await loadCatalogue('.');

/** Performs a run, and keeps its history, its trace and its schedule. */
export async function played(options: RunOptions, limits?: RunLimits, catalogue = CATALOGUE) {
  const events: RunEvent[] = [];
  const allEvents: RunEvent[] = [];
  const recorder = new ScheduleRecorder();
  const onEvent = (event: RunEvent) => {
    allEvents.push(event);
    if (event.kind !== 'trace') events.push(event);
    recorder.observe(event);
  };
  const signal = new AbortController().signal;
  return { events, allEvents, recorder, record: await performTrial(options, { catalogue, signal, limits, onEvent }) };
}
