import { type CheckResult, notChecked } from '../../../../core/contracts/checker.js';
import { claim } from '../../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../../core/contracts/property-catalogue.js';
import { count, enumerated } from '../../../../core/kernel/count.js';
import { worthListing } from '../../../common/listed-anomalies.js';
import { describeLimitReached } from '../limits.js';
import type { Contradiction } from './contradiction.js';
import type { Decision } from './decide.js';
import type { ReportReader } from './report-reader.js';

const MAX_ANOMALIES = 3;

export interface JudgedWatches {
  readonly report: ReportReader;
  /** The first violation of each watch that breaks a rule on its own, such as delivering events out of order. */
  readonly violations: readonly Contradiction[];
  /** The decision about the operations together with the watches that have no such violation. */
  readonly together: Decision;
  /** The decision about the operations alone. */
  readonly alone: Decision;
  readonly partial: boolean;
}

/** The verdict on the watches of a report. */
export function watchResult({ report, violations, together, alone, partial }: JudgedWatches): CheckResult {
  const { watches } = report;
  const responses = watches.flatMap((watch) => watch.responses);
  const events = responses.reduce((sum, response) => sum + response.events.length, 0);
  const errors = responses.filter(({ failed }) => failed).length;
  const withoutRequest = watches.filter(({ request }) => request === undefined).length;
  const withoutPrevious = watches
    .flatMap((watch) => (watch.request?.withPrevious ? watch.responses : []))
    .flatMap((response) => response.events)
    .filter(({ isCreate, previous }) => isCreate === false && previous === undefined).length;
  const unused = [...report.unusedOfWatches].sort();
  const base = {
    checker: 'watches',
    anomalies: [],
    facts: { watches: watches.length, events, errors, withoutPrevious },
    properties: [claim(OF_CLIENTS.watches, events, 'event')],
  };
  const scope = `${count(watches.length, 'watch', 'watches')} with ${count(events, 'event')}`;
  const disagreement = together.verdict === 'illegal' && alone.verdict !== 'illegal' ? [together.contradiction] : [];
  const anomalies = worthListing(
    [...violations, ...disagreement].map((each) => each.anomaly('watch-event')),
    MAX_ANOMALIES,
  );
  if (anomalies.length > 0) {
    return { ...base, verdict: 'invalid', summary: `A watch broke its guarantees: ${anomalies[0]?.title}.`, anomalies };
  }
  if (together.verdict === 'unknown')
    return { ...base, verdict: 'unknown', summary: describeLimitReached(together.reason, scope) };
  if (together.verdict === 'illegal') {
    const summary = `${scope} are in order, but were not compared with the writes, which are not linearizable.`;
    return { ...base, verdict: 'valid', caveat: 'not-judged', summary };
  }
  if (events === 0) return { ...base, ...notChecked(scope) };
  const summary = [
    partial
      ? `${scope}: each event arrived once and in order, and the watches agree with each other. Not all writes are known, so a change that no watch received would go unnoticed.`
      : `${scope}: each watch received every change once and in order.`,
    ...(withoutRequest > 0
      ? [
          `${count(withoutRequest, 'watch', 'watches')} had no readable request, so skipped events would go unnoticed there.`,
        ]
      : []),
    ...(withoutPrevious > 0 ? [`${count(withoutPrevious, 'event')} lacked the previous value, as etcd allows.`] : []),
    `Not checked: delivery times${errors > 0 ? `, and the errors in ${count(errors, 'response')}` : ''}.`,
    ...(unused.length > 0 ? [`Not used: ${enumerated(unused)}.`] : []),
  ].join(' ');
  const lacks = partial ? 'not all writes are known' : 'not every watch had a readable request';
  return {
    ...base,
    verdict: 'valid',
    summary,
    ...((partial || withoutRequest > 0) && { caveat: 'not-judged', isPartial: true, lacks }),
  };
}
