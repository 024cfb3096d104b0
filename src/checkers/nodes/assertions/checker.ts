import type { Anomaly, Checker, CheckResult, MarkedFinding } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import { type AssertionEvent, describeBrokenAssertion, isBroken, keyOf } from '../../../core/history/assertions.js';
import { describeCrash } from '../../../core/history/crash-words.js';
import { type CrashEvent, crashIn, type RunEvent } from '../../../core/history/events.js';
import { count } from '../../../core/kernel/count.js';
import { isObject } from '../../../core/kernel/is-object.js';
import { groupBy } from '../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { showTime } from '../../../core/kernel/units.js';
import { dedupeMarked } from '../../common/dedupe-marked.js';
import { assertionBehind } from './panics.js';

export const ASSERTIONS_CHECK = 'own-assertions';

/** How many failures of one assertion are listed. */
const MOST_ALIKE = 5;

/** How much of the details the terminal shows. */
const BRIEF = { lines: 12, length: 200 } as const;

/** Checks that no assertion in the programs' own code was broken. Each assertion is a failure of its own. */
export class AssertionChecker implements Checker {
  readonly name = ASSERTIONS_CHECK;
  readonly reads = 'history';
  readonly class = 'safety';
  private readonly held = new Set<string>();
  private readonly broken: AssertionEvent[] = [];
  private readonly excused: MarkedFinding[] = [];
  private readonly crashes: CrashEvent[] = [];

  observe(event: RunEvent): void {
    const crash = crashIn(event);
    if (crash && !('excuse' in event)) this.crashes.push(crash);
    if (event.kind !== 'assertion') return;
    if (!isBroken(event)) this.held.add(keyOf(event));
    else if (event.excuse)
      this.excused.push({ ...this.anomalyOf(event), reason: event.excuse, message: event.message });
    else this.broken.push(event);
  }

  hasViolation(): boolean {
    return this.broken.length > 0;
  }

  /** Whether a broken assertion has made a process panic. */
  hasPanic(): boolean {
    return this.crashes.some((crash) => assertionBehind(crash, this.broken));
  }

  conclude(): CheckResult {
    const { held } = this;
    const namesOf = (why: string) =>
      new Set(this.excused.filter(({ reason }) => reason === why).map(({ message }) => `"${message}"`));
    const [excused, ofTraitors] = [namesOf('bad-disk'), namesOf('traitor')];
    const groups = [...groupBy(this.broken, keyOf)];
    const anomalies = groups.flatMap(([, alike]) => alike.slice(0, MOST_ALIKE).map((each) => this.anomalyOf(each)));
    const facts = { held: held.size - groups.filter(([key]) => held.has(key)).length, broken: groups.length };
    const more = groups.length > 1 ? ` (and ${count(groups.length - 1, 'more assertion')})` : '';
    const [first] = anomalies;
    const verdict = first ? `${first.title}${more}.` : `No assertion was broken, and ${facts.held} held.`;
    const excuses = [
      excused.size > 0 &&
        `These assertions only reported an injected disk error, so they are not counted as violations: ${[...excused].join(', ')}. An SDK reports only the first failure of an assertion in each process, so later failures would go unnoticed.`,
      ofTraitors.size > 0 &&
        `These assertions failed on a traitor, so they are not counted as violations: ${[...ofTraitors].join(', ')}.`,
    ].filter((sentence) => sentence !== false);
    return {
      checker: this.name,
      verdict: first ? 'invalid' : 'valid',
      summary: [verdict, ...excuses].join(' '),
      anomalies,
      ...dedupeMarked(this.excused),
      facts: { ...facts, ...(excuses.length > 0 && { excused: excused.size + ofTraitors.size }) },
      properties: [claim(OF_CLIENTS.assertions, Math.min(1, facts.held), 'run', 'no assertion was reached')],
    };
  }

  private anomalyOf(event: AssertionEvent): Anomaly {
    const { node, timeUs, message, details } = event;
    const crash = this.crashes.find((each) => assertionBehind(each, this.broken) === event);
    const lines = details === undefined ? [] : linesOf(details);
    const end = crash ? [`Then ${describeCrash(crash, `at ${showTime(crash.timeUs)}`).replace(/\.?$/, '.')}`] : [];
    const told = (shown: readonly string[]) => (shown.length > 0 ? [`Details:\n${shown.join('\n')}`] : []);
    const short = lines.slice(0, BRIEF.lines).map((line) => {
      const start = line.split('\n', 1).join('').slice(0, BRIEF.length);
      return start === line ? line : `${start} …`;
    });
    return {
      kind: 'broken-assertion',
      place: message,
      title: describeBrokenAssertion(event, ` at ${showTime(timeUs)}`),
      story: [...told(lines), ...end, ...(crash?.log.length ? [`Log of ${node}:\n${crash.log.join('\n')}`] : [])],
      brief: [...told(lines.length > BRIEF.lines ? [...short, '…'] : short), ...end],
      operations: [],
      nodes: [node],
      fromUs: timeUs,
      toUs: timeUs,
    };
  }
}

/** One line for each field. */
function linesOf(details: string): string[] {
  // Long details are cut, and then do not parse.
  const fields: unknown = tryOrUndefined(() => JSON.parse(details));
  if (!isObject(fields)) return [details];
  return Object.entries(fields).map(
    ([name, value]) => `${name}: ${typeof value === 'string' ? value.trimEnd() : JSON.stringify(value)}`,
  );
}
