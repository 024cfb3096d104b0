import type { CheckResult } from '../../core/contracts/checker.js';
import { count } from '../../core/kernel/count.js';
import type { RunOptions, RunRecord } from '../../results/store/run-record.js';
import type { RunEnvironment } from '../context/environment.js';
import { joinListeners, type Listeners } from '../context/listeners.js';
import { isCutShort, performTrial, type TrialEnvironment } from './trial.js';

export const DETERMINISM_CHECK = 'determinism';

/** Only this many events are compared. That suffices, because runs that differ do so early. */
const MOST_EVENTS = 100_000;

/** Large messages end the comparison sooner. A leader that repeats a snapshot would otherwise fill the memory. */
const MOST_CHARACTERS = 64 * 2 ** 20;

/** A prefix ends this many system calls after the first acknowledged operation. */
const CALLS_OF_PREFIX = 5000;

/** Characters shown before and after the first difference. */
const SHOWN = { before: 60, after: 50 } as const;

interface Happening {
  readonly timeUs: number;
  /** "n1 sends to n2" */
  readonly what: string;
  readonly content: string;
}

/**
 * What happened in a run: its history, its messages, its disk steps and the system calls of Linux programs. Log lines do not
 * count, because a real time in them does no harm.
 */
export class RunEventLog {
  readonly all: Happening[] = [];
  private characters = 0;
  private hasServed = false;
  private callsSinceServed = 0;

  constructor(readonly isPrefix = false) {}

  get isFull(): boolean {
    if (this.isPrefix && this.callsSinceServed >= CALLS_OF_PREFIX) return true;
    return this.all.length >= MOST_EVENTS || this.characters >= MOST_CHARACTERS;
  }

  readonly listeners: Listeners = {
    onEvent: ({ timeUs, ...event }) => {
      if (this.isFull) return;
      this.hasServed ||= event.kind === 'ok';
      const quotesLog = event.kind === 'crash' || event.kind === 'note';
      const content = quotesLog ? `a ${event.kind}` : JSON.stringify(event);
      this.add(timeUs, event.kind === 'invoke' ? INVOKES : 'the history has', content);
    },
    onSend: (timeUs, { from, to }, message) => {
      if (!this.isFull) this.add(timeUs, `${from} sends to ${to}`, textOf(message));
    },
    onDiskStep: (timeUs, node, step, path) => this.add(timeUs, `${node} does on its disk`, `${step} ${path}`),
    onCall: (timeUs, node, text) => {
      this.add(timeUs, `${node} ${CALLS}`, text);
      if (this.hasServed) this.callsSinceServed++;
    },
  };

  private add(timeUs: number, what: string, content: string): void {
    if (this.isFull) return;
    this.all.push({ timeUs, what, content });
    this.characters += content.length;
  }
}

const CALLS = 'calls';
const INVOKES = 'a client invokes';

function textOf(message: unknown): string {
  const bytes = (message as { bytes?: unknown } | null)?.bytes;
  return JSON.stringify(bytes instanceof Uint8Array ? Buffer.from(bytes).toString('latin1') : message);
}

/**
 * Returns an environment in which a run gets the check `determinism`: when it has ended, it is performed again in memory,
 * and the two are compared. The check is left out if the run failed, found a violation or ran out of time.
 *
 * @param forMs the real time for the second execution. If that is cut off, the events so far are compared.
 * @param isPrefix whether Linux programs are compared only until they have served for a moment
 */
export function withDeterminismCheck<Environment extends TrialEnvironment>(
  environment: Environment,
  forMs = Number.POSITIVE_INFINITY,
  isPrefix = false,
): Environment {
  const first = new RunEventLog(isPrefix);
  const { signal, repeating = (work) => work() } = environment;
  let comparison: Promise<CheckResult | undefined> | undefined;
  const review: RunEnvironment['review'] = async (checks, error, played) => {
    const isInvalid = checks.some(({ verdict }) => verdict === 'invalid');
    if (error || isInvalid || signal.aborted || played.cutOff?.reason === 'time') return checks;
    comparison ??= repeating(() => compareWithRepeat(first, played, environment, forMs));
    return [...checks, ...[(await comparison) ?? []].flat()];
  };
  return { ...environment, ...joinListeners(environment, first.listeners), review };
}

/** Why two runs with these options differ. Undefined if they do not. */
export async function divergenceOf(
  options: RunOptions,
  environment: Pick<RunEnvironment, 'catalogue' | 'signal' | 'limits' | 'needsOnlyVerdict' | 'onProgress'>,
): Promise<string | undefined> {
  const first = new RunEventLog();
  const record = await performTrial(options, { ...environment, ...first.listeners });
  if (isCutShort(record, environment.signal)) return undefined;
  const check = await compareWithRepeat(first, record, environment, Number.POSITIVE_INFINITY);
  return check?.verdict === 'unknown' ? check.summary : undefined;
}

/** Undefined if the repeat was interrupted, or ended before its first event. */
async function compareWithRepeat(
  first: RunEventLog,
  { options, cutOff }: Pick<RunRecord, 'options' | 'cutOff'>,
  { catalogue, signal, needsOnlyVerdict = false, onProgress = () => {}, limits }: TrialEnvironment,
  forMs: number,
): Promise<CheckResult | undefined> {
  const second = new RunEventLog(first.isPrefix);
  const untilMs = performance.now() + forMs;
  const leftMs = () => (second.isFull ? 0 : Math.min(untilMs - performance.now(), limits?.leftMs?.() ?? forMs));
  const record = await performTrial(options, {
    catalogue,
    signal,
    needsOnlyVerdict,
    onProgress,
    limits: { leftMs, repeats: cutOff },
    ...second.listeners,
  });
  return signal.aborted || second.all.length === 0
    ? undefined
    : compareRuns(first.all, second.all, record, first.isFull);
}

/**
 * @param repeat the record of the second run
 * @param isFull whether the runs went on beyond these events
 */
export function compareRuns(
  first: readonly Happening[],
  second: readonly Happening[],
  repeat: Pick<RunRecord, 'verdict'>,
  isFull = false,
): CheckResult {
  const isPart = isFull || first.length !== second.length;
  const facts = { events: Math.min(first.length, second.length) };
  const check = { checker: DETERMINISM_CHECK, anomalies: [], facts };
  const differs = (one: Happening, at: number) => {
    const other = second[at];
    return one.timeUs !== other?.timeUs || one.what !== other.what || one.content !== other.content;
  };
  const at = first.findIndex(differs);
  // The runs count as equal if one merely ends earlier: that run reports its own error.
  const [one, other] = [first[at], second[at]];
  if (!one || !other) {
    const summary = isPart
      ? `The seed gave the same first ${count(facts.events, 'event')} twice. Later events were not compared.`
      : 'The seed gave the same events twice.';
    return { ...check, verdict: 'valid', summary };
  }
  const from = one.what === other.what ? Math.max(0, firstDifference(one.content, other.content) - SHOWN.before) : 0;
  const show = ({ timeUs, what, content }: Happening) => {
    const to = from + SHOWN.before + SHOWN.after;
    return `at ${(timeUs / 1e6).toFixed(6)} s ${what} ${from > 0 ? '…' : ''}${content.slice(from, to)}${content.length > to ? '…' : ''}`;
  };
  const summary = [
    `Not deterministic: two runs with this seed first differ in event ${at + 1}.`,
    `In one run, ${show(one)}; in the other, ${show(other)}.`,
    `Likely cause: ${likelyCause(one, other)}.`,
    ...(repeat.verdict === 'invalid' ? ['The second run, which was not stored, had a violation.'] : []),
  ].join(' ');
  return { ...check, verdict: 'unknown', reason: 'not-deterministic', summary };
}

function firstDifference(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  return at === one.length && at === other.length ? 0 : at;
}

function likelyCause(one: Happening, other: Happening): string {
  if ([one, other].some(({ what }) => what.endsWith(CALLS)))
    return 'the program reads a file of this machine that has changed, or takes randomness from the processor (rdrand)';
  const [ones, others] = [wordsOf(one), wordsOf(other)];
  const isReordered = one.content !== other.content && ones.toSorted().join() === others.toSorted().join();
  if (one.timeUs === other.timeUs && (isReordered || (senderOf(one) === senderOf(other) && one.what !== other.what)))
    return 'the node iterates over a set or a hash table whose order differs in each process, or it has threads';
  if (one.what !== other.what || one.timeUs !== other.timeUs)
    return "the node's timeouts come from the real clock or from randomness without the simulator's seed, or it works between its steps";
  if (one.what === INVOKES)
    return 'the workload or the client takes time or randomness from a source other than its `context`';
  if (ones.some((word) => !others.includes(word) && isRealTime(Number(word)))) return 'the node reads the real clock';
  return 'the node takes this value from outside the simulator: randomness without its seed, a real clock, a process id or a real file';
}

function wordsOf({ content }: Happening): string[] {
  return content.match(/[\w.]+/g) ?? [];
}

function senderOf({ what }: Happening): string {
  return what.replace(/ to \S+$/, '');
}

/**
 * Whether the value looks like a real timestamp: within an hour of now, in seconds, milliseconds, microseconds or
 * nanoseconds since 1970.
 */
function isRealTime(value: number): boolean {
  return [1e3, 1, 1e-3, 1e-6].some((ms) => Math.abs(value * ms - Date.now()) < 3_600_000);
}
