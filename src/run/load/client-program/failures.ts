import type { CheckResult, MarkedFinding } from '../../../core/contracts/checker.js';
import { count, enumerated } from '../../../core/kernel/count.js';
import { formatDuration, type Micros, showTime } from '../../../core/kernel/units.js';
import { CLIENT_CHECK } from '../../../results/verdict/client-failures.js';

/** A failure of the client program itself. */
export interface ClientFailure {
  readonly kind: 'ended' | 'unready' | 'late' | 'hung' | 'nonsense' | 'contradiction';
  readonly timeUs: Micros;
  /** From when on it may have changed the history: when the first request that it concerns was sent. */
  readonly sinceUs: Micros;
  /** What the program did: "exited with the code 1". */
  readonly what: string;
  /** The last lines of its stderr, and of what else it has printed. */
  readonly output: readonly string[];
}

const ANSWER_IN_TIME =
  'Flush stdout after each answer, and serve the clients concurrently. Answer each request within its `timeoutMs`, with "unknown" if need be.';

export const FAILURE_ADVICE: Readonly<Record<ClientFailure['kind'], string>> = {
  ended:
    'Check `client` in the adapter. The program must run until its stdin ends, and answer "unknown" after an error.',
  unready:
    'Print {"type":"ready"} and a newline, and flush stdout. If the program needs more time to start, raise --start-timeout.',
  late: ANSWER_IN_TIME,
  hung: ANSWER_IN_TIME,
  nonsense:
    'Print each answer as one line, such as {"id":7,"type":"ok","value":1}. Only one thread may write to stdout at a time.',
  contradiction: 'Answer each request once. A second answer is allowed only if the first was "unknown".',
};

const LINES_SHOWN = 12;

/** A further failure only prolongs the last one of its kind. */
const MOST_LISTED = 50;

/** "the client program exited with the code 1", and the end of its output on further lines. */
export function describeFailure({ what, output }: ClientFailure): string {
  return [`the client program ${what}`, ...output.slice(-LINES_SHOWN)].join('\n');
}

/** Counts the failures of a client program, and says how far the run can be trusted. */
export class ClientFailures {
  first: ClientFailure | undefined;
  operations = 0;
  /** The operations that are unknown because of a failure. */
  lost = 0;
  restarts = 0;
  /** Each lasts until the program is ready again. */
  private readonly listed: MarkedFinding[] = [];
  private total = 0;
  private startUs: Micros | undefined;
  private downUs: Micros = 0;
  private downSinceUs: Micros | undefined;

  constructor(private readonly clients: number) {}

  add(failure: ClientFailure): void {
    const { kind, what, sinceUs, timeUs } = failure;
    this.prolong(timeUs);
    this.first ??= failure;
    this.total++;
    const at = this.listed.findLastIndex((each) => each.kind === kind);
    const isJoined = at >= 0 && (this.listed.length >= MOST_LISTED || sinceUs <= (this.listed[at]?.toUs ?? 0));
    const [earlier] = isJoined ? this.listed.splice(at, 1) : [];
    const { fromUs = sinceUs, times = 0, title = `the client program ${what}` } = earlier ?? {};
    const period = { fromUs: Math.min(fromUs, sinceUs), toUs: timeUs };
    this.listed.push({ reason: 'of-client', kind, title, story: [], operations: [], ...period, times: times + 1 });
  }

  /** @param sinceUs when it last worked */
  onDown(sinceUs: Micros): void {
    this.downSinceUs ??= sinceUs;
  }

  onReady(nowUs: Micros): void {
    this.startUs ??= nowUs;
    this.prolong(nowUs);
    this.downUs += nowUs - (this.downSinceUs ?? nowUs);
    this.downSinceUs = undefined;
  }

  /** Whether the program has lost most operations, or most of the time. */
  isMostlyBroken(nowUs: Micros): boolean {
    return 2 * this.lost > this.operations || 2 * this.downUntil(nowUs) > nowUs - (this.startUs ?? nowUs);
  }

  /**
   * Undefined if the program was never ready. The run's error then tells why.
   *
   * @param fatal the error with which the program has ended the run, if it has
   */
  conclude(nowUs: Micros, fatal?: string): CheckResult | undefined {
    const { first, operations, lost, restarts, startUs } = this;
    if (startUs === undefined) return undefined;
    this.prolong(nowUs);
    const facts = { lapses: this.total, clients: this.clients, operations, lost, restarts };
    const base = { checker: CLIENT_CHECK, anomalies: [], facts };
    const ended = {
      verdict: 'unknown',
      reason: 'harness',
      summary: `The client program ended the run: ${fatal}.`,
    } as const;
    if (fatal) return { ...base, ...ended, marked: [...this.listed] };
    if (!first) return { ...base, verdict: 'valid', summary: 'The client program kept running, and answered in time.' };
    const downUs = this.downUntil(nowUs);
    const effects = [
      `failed ${count(facts.lapses, 'time')}`,
      `left ${lost} of ${count(operations, 'operation')} unknown`,
      ...(downUs > 0 ? [`was down for ${formatDuration(downUs)} of ${formatDuration(nowUs - startUs)}`] : []),
      ...(restarts > 0 ? [`was started again ${count(restarts, 'time')}`] : []),
    ];
    const line = tellingLine(first.output);
    const summary = [
      `The client program ${enumerated(effects)}. That is not a failure of the system under test.`,
      `At ${showTime(first.timeUs)} it ${first.what}.`,
      ...(line === undefined ? [] : [`It had printed: ${line.replace(/\.$/, '')}.`]),
      FAILURE_ADVICE[first.kind],
    ].join(' ');
    const told = {
      ...base,
      summary,
      marked: [...this.listed],
      facts: { ...facts, output: first.output.slice(-LINES_SHOWN).join('\n') },
    };
    return this.isMostlyBroken(nowUs) || this.listed.some(({ kind }) => kind === 'contradiction')
      ? { ...told, verdict: 'unknown', reason: 'harness' }
      : { ...told, verdict: 'valid', caveat: 'warning' };
  }

  private prolong(nowUs: Micros): void {
    const last = this.downSinceUs !== undefined && this.listed.pop();
    if (last) this.listed.push({ ...last, toUs: nowUs });
  }

  private downUntil(nowUs: Micros): Micros {
    return this.downUs + nowUs - (this.downSinceUs ?? nowUs);
  }
}

/** The last line, unless it belongs to the stack of an error. */
function tellingLine(output: readonly string[]): string | undefined {
  return output.findLast((line) => /^(?!\s).*(panic:|panicked|fatal|error|exception)/i.test(line)) ?? output.at(-1);
}
