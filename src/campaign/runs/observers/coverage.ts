import { traitsByName } from '../../../core/contracts/traits.js';
import { logLineTemplate, withoutRandomByteTypes } from '../../../core/history/signs.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import { type Catalogue, hasGuests } from '../../../run/catalogue/catalogue.js';
import { joinListeners, type Listeners } from '../../../run/context/listeners.js';
import { MessageOrderTracker } from '../../../run/context/trackers/message-orders.js';
import { ScheduleRecorder } from '../../shrink/schedule-recorder.js';
import type { RunRequest } from '../run-request.js';
import { GuestCoverage } from './guest-coverage.js';
import { warnedIn } from './leads.js';
import { ErrorWatch } from './new-errors.js';
import type { RunObserver } from './observer.js';
import { calibrationObserver } from './timing.js';

/**
 * Collects the coverage points that a run reaches: actions, outcomes of guards and cluster states. Each carries a rough
 * count, as in `state split vote ×4`.
 */
export function coverageObserver(request: RunRequest, catalogue: Catalogue): RunObserver {
  const { options, traces = true } = request;
  const orders = traces && catalogue.systems.get(options.system)?.traceSpecification ? undefined : sentOrders();
  if (hasGuests(options, catalogue)) {
    const guests = new GuestCoverage();
    const recorder = new ScheduleRecorder();
    const errors = new ErrorWatch();
    const meter = request.measures ? calibrationObserver(request) : undefined;
    return {
      ...joinListeners(orders, guests, errors, meter, { onEvent: recorder.observe }),
      conclude: (record) => ({
        situations: [
          ...reachedBy(record),
          ...withoutRandomByteTypes([...(orders?.reached ?? []), ...guests.reached]),
          ...warningsOf(record),
        ],
        ...warnedIn(record, options, recorder, errors),
        ...meter?.conclude(record),
      }),
    };
  }
  // A run in real time does not repeat a step. But the same faults may well cost a node its entries again.
  const recorder = traitsByName(options.backend).virtualTime ? undefined : new ScheduleRecorder();
  return {
    onSend: orders?.onSend,
    ...(recorder && { onEvent: recorder.observe }),
    conclude: (record) => ({
      situations: [...reachedBy(record), ...(orders?.reached ?? [])],
      ...(recorder &&
        record.checks.some(({ suspect }) => suspect?.lacksEntries) &&
        warnedIn(record, options, recorder)),
    }),
  };
}

/** Collects the orders of sent messages, which serve as coverage points if there is no trace. */
function sentOrders(): Listeners & { readonly reached: ReadonlySet<string> } {
  const reached = new Set<string>();
  const orders = new MessageOrderTracker((order) => reached.add(order));
  return { reached, onSend: (_, { from }, message) => orders.sent(from, message) };
}

/** Turns warnings into coverage points. A warning proves nothing, but a variation of its run may expose a violation. */
function warningsOf({ checks }: RunRecord): string[] {
  return checks
    .filter(({ caveat }) => caveat === 'warning')
    .map(({ summary }) => `warning ${logLineTemplate(summary)}`);
}

/** When the run first reached each coverage point, for those of which that is known. */
export function firstTimesOf({ checks }: RunRecord): [point: string, timeUs: Micros][] {
  return checks
    .flatMap(({ coverage = [] }) => coverage)
    .flatMap(({ kind, name, firstUs }) => (firstUs === undefined ? [] : [[`${kind} ${name}`, firstUs]]));
}

function reachedBy({ checks, counts }: RunRecord): string[] {
  const classes = checks.flatMap(({ coverage = [] }) =>
    coverage.filter(({ times }) => times > 0).map(({ kind, name, times }) => `${kind} ${name} ×${magnitude(times)}`),
  );
  return [...classes, `leader changes ×${magnitude(counts.leaderChanges)}`];
}

/**
 * Buckets a count into 0, 1 or 4 (for "several"). Larger buckets would only favour long runs, and a hunt has time for
 * few of those.
 */
function magnitude(times: number): number {
  return times < 4 ? Math.min(times, 1) : 4;
}
