import type { Outcome, Value } from '../../../core/history/events.js';
import { LineSplitter } from '../../../core/kernel/line-splitter.js';
import { formatDuration, type Micros, usFromMs } from '../../../core/kernel/units.js';
import type { Clock, TimerHandle } from '../../../core/ports/clock.js';
import type { ProgramEnd, ProgramSpec, RunningProgram } from '../../../core/ports/programs.js';
import type { GuestLog } from '../../../guests/hosting/guest-log.js';
import type { ClientFailure } from './failures.js';
import type { LineCodec, ParsedLine, Request } from './lines.js';

/** Begins the names of the clients that ask for statuses and change the cluster. */
export const OPERATOR_PREFIX = 'operator';

const MOST_BYTES = { stdout: 2 ** 26, stderr: 2 ** 16 } as const;
const KEPT = { lines: 100, characters: 300, answers: 1000 } as const;

/** How long after its timeout an answer may come: half the timeout, at most this. The run itself waits for two timeouts. */
const MOST_GRACE_MS = 1500;

/** A program that leaves a request unanswered for so much longer counts as hung. */
const HUNG_MS = 3000;

/** An outcome, with the node as the program has named it. `isLost`: the outcome is unknown because of a failure. */
export type ClientOutcome = (
  outcome: Outcome,
  more: { readonly node?: string | undefined; readonly isLost?: true },
) => void;

/** What is wrong with the value of a successful answer. It continues "which …". */
type WhyUnfit = (value: Value | undefined) => string | undefined;

interface Waiting {
  readonly whyUnfit: WhyUnfit | undefined;
  readonly request: Request;
  readonly sentUs: Micros;
  /** Undefined once Assay has given the operation up. */
  done: ClientOutcome | undefined;
  timer: TimerHandle;
}

interface Context {
  readonly clock: Clock;
  readonly lines: LineCodec;
  /** Gets its stderr, and the lines of its stdout that are no answers. */
  readonly log: GuestLog;
  readonly startTimeoutMs: number;
  start(listeners: Pick<ProgramSpec, 'onOutput' | 'onEnd'>): RunningProgram;
  onReady(): void;
  /** @param downSinceUs present if the process is over: when it last worked */
  onFailure(failure: ClientFailure, downSinceUs?: Micros): void;
}

/** One process of a client program, from its start to the failure that ends it. */
export class ClientProcess {
  isReady = false;
  hasAnswered = false;
  private isOver = false;
  private readonly program: RunningProgram;
  private readonly startTimer: TimerHandle;
  private readonly waiting = new Map<number, Waiting>();
  /** The latest answers that were certain, by their ids. */
  private readonly answers = new Map<number, { readonly outcome: Outcome; readonly sentUs: Micros }>();
  private readonly startUs: Micros;
  /** The lines whose newline is missing. */
  private readonly unfinished: () => string[];
  private lastId = 0;
  private answeredUs: Micros = 0;

  constructor(private readonly context: Context) {
    const { clock, startTimeoutMs } = context;
    this.startUs = clock.nowUs();
    const limitUs = usFromMs(startTimeoutMs);
    const unready = `did not print {"type":"ready"} within ${formatDuration(limitUs)}`;
    this.startTimer = clock.setTimer(limitUs, () => this.end('unready', unready));
    const tooLong = (): void => this.end('nonsense', `printed a line of more than ${MOST_BYTES.stdout / 2 ** 20} MiB`);
    const splitters = {
      stdout: new LineSplitter(MOST_BYTES.stdout, (line) => this.read(line), tooLong),
      stderr: new LineSplitter(MOST_BYTES.stderr, (line) => this.keep(line)),
    };
    this.unfinished = () =>
      [splitters.stdout, splitters.stderr].flatMap((each) => each.unfinished(KEPT.characters) || []);
    this.program = context.start({
      onOutput: (to, bytes) => void (this.isOver || splitters[to].push(Buffer.from(bytes))),
      onEnd: (end) => this.end('ended', describeEnd(end)),
    });
  }

  ask(question: Omit<Request, 'id'>, done: ClientOutcome, whyUnfit?: WhyUnfit): void {
    const { clock, lines } = this.context;
    const request = { ...question, id: ++this.lastId };
    const limitMs = request.timeoutMs + Math.min(request.timeoutMs / 2, MOST_GRACE_MS);
    const timer = clock.setTimer(Math.ceil(usFromMs(limitMs)), () => this.giveUp(waiting));
    const waiting: Waiting = { request, sentUs: clock.nowUs(), done, timer, whyUnfit };
    this.waiting.set(request.id, waiting);
    this.program.write(lines.request(request));
  }

  close(client: string): void {
    if (!this.isOver) this.program.write(this.context.lines.close(client));
  }

  /** Ends the process. Its operations get no answer. */
  stop(): void {
    if (this.isOver) return;
    this.isOver = true;
    const { clock } = this.context;
    for (const timer of [this.startTimer, ...[...this.waiting.values()].map(({ timer }) => timer)])
      clock.clearTimer(timer);
    this.program.kill();
  }

  private read(line: string): void {
    if (this.isOver) return;
    const said = this.context.lines.read(line);
    if (said.kind === 'log') this.keep(line);
    else if (said.kind === 'nonsense') this.refuse(line, said.why);
    else if (said.kind === 'answer') this.take(said, line);
    else if (!this.isReady) {
      this.isReady = true;
      this.context.clock.clearTimer(this.startTimer);
      this.context.onReady();
    }
  }

  private take({ id, outcome, node }: Extract<ParsedLine, { kind: 'answer' }>, line: string): void {
    const waiting = this.waiting.get(id);
    const unfit = outcome.type === 'ok' ? waiting?.whyUnfit?.(outcome.value) : undefined;
    if (!(Number.isInteger(id) && id >= 1 && id <= this.lastId)) this.refuse(line, 'has the `id` of no request');
    else if (!waiting) this.takeSecond(id, outcome, line);
    // A library for JSON may leave out 0 and null. Such a read would look like one of a missing key.
    else if (outcome.type === 'ok' && waiting.request.f === 'read' && outcome.value === undefined)
      this.refuse(line, 'has no `value`, although it answers a read. A missing key has null');
    else if (unfit) this.refuse(line, unfit);
    else this.complete(waiting, outcome, node);
  }

  private complete({ request, sentUs, timer, done }: Waiting, outcome: Outcome, node: string | undefined): void {
    const { clock } = this.context;
    const { id } = request;
    this.waiting.delete(id);
    clock.clearTimer(timer);
    this.hasAnswered = true;
    this.answeredUs = clock.nowUs();
    if (done && outcome.type !== 'info') this.answers.set(id, { outcome, sentUs });
    this.answers.delete(id - KEPT.answers);
    done?.(outcome, { node });
  }

  /** A timer and a thread may both answer. That does no harm, unless the history has an outcome that is then denied. */
  private takeSecond(id: number, outcome: Outcome, line: string): void {
    const first = this.answers.get(id);
    if (!first || outcome.type === 'info') return;
    const gist = (each: Outcome): string => JSON.stringify(each.type === 'ok' ? each : { type: each.type });
    const said = gist(first.outcome);
    if (said !== gist(outcome)) this.end('contradiction', `answered ${cut(said)}, and then ${cut(line)}`, first.sentUs);
  }

  /** `why` enters the errors of open operations, so rewording it changes the hashes of stored runs. */
  private refuse(line: string, why: string): void {
    this.end('nonsense', `printed ${cut(line)}, which ${why}`);
  }

  private giveUp(waiting: Waiting): void {
    const { clock, onFailure } = this.context;
    const { request, sentUs, done } = waiting;
    const what = (): string =>
      `did not answer a ${request.f} within ${formatDuration(clock.nowUs() - sentUs)}, although its timeout was ${formatDuration(usFromMs(request.timeoutMs))}`;
    waiting.done = undefined;
    waiting.timer = clock.setTimer(usFromMs(HUNG_MS), () => this.end('hung', what()));
    // A late status keeps no operation of the workload waiting, so it must not excuse an outage.
    if (!request.client.startsWith(OPERATOR_PREFIX)) onFailure(this.failure('late', what(), sentUs));
    done?.({ type: 'info', error: 'the client program did not answer in time' }, { isLost: true });
  }

  private end(kind: ClientFailure['kind'], what: string, sinceUs?: Micros): void {
    if (this.isOver) return;
    const waiting = [...this.waiting.values()];
    const askedUs = waiting[0]?.sentUs ?? this.context.clock.nowUs();
    const failure = this.failure(kind, what, sinceUs ?? askedUs);
    for (const line of this.unfinished()) this.keep(line);
    this.stop();
    this.context.onFailure(failure, Math.max(this.answeredUs, askedUs));
    for (const { done } of waiting) done?.({ type: 'info', error: `the client program ${what}` }, { isLost: true });
  }

  private failure(kind: ClientFailure['kind'], what: string, sinceUs: Micros): ClientFailure {
    const { clock, log } = this.context;
    const output = [...log.tail(KEPT.lines, this.startUs).map(cut), ...this.unfinished()];
    return { kind, what, sinceUs, timeUs: clock.nowUs(), output };
  }

  private keep(line: string): void {
    this.context.log.add(this.context.clock.nowUs(), line);
  }
}

function describeEnd(end: ProgramEnd): string {
  if (end.kind === 'killed') return 'ended with its machine';
  return `exited with the code ${end.code}${end.code === 127 ? ', which means that a program was not found' : ''}`;
}

function cut(line: string): string {
  return line.length > KEPT.characters ? `${line.slice(0, KEPT.characters)}…` : line;
}
