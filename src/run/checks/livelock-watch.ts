import { CATCH_UP_CHECK } from '../../checkers/liveness/catch-up.js';
import { LIVELOCK_CHECK } from '../../checkers/liveness/checks.js';
import { HEALED_MAJORITY_CHECK } from '../../checkers/liveness/healed-majority.js';
import { LEFT_BEHIND_RULE } from '../../checkers/liveness/lag-under-load.js';
import type { LivenessChecks } from '../../checkers/liveness/liveness.js';
import { type Anomaly, allMarked, type CheckResult, markedIn } from '../../core/contracts/checker.js';
import type { ProcessId, RunEvent } from '../../core/history/events.js';
import { messageType } from '../../core/history/message-type.js';
import { kindOfMessage } from '../../core/history/signs.js';
import { count, grouped } from '../../core/kernel/count.js';
import type { NodeId } from '../../core/kernel/ids.js';
import { getOrAdd } from '../../core/kernel/maps.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../core/kernel/units.js';
import type { Link } from '../../core/ports/faults.js';
import { originalOf } from '../../core/ports/traitors.js';
import type { RunOptions } from '../../results/store/run-record.js';
import { describeMessage } from '../../results/words/describe-message.js';
import { FutileAnswerDetector, type FutileLoop } from './futile-answers.js';

/** A loop has at least this many messages, at least this often, and this many operations have begun in it in vain. */
const LEAST = { messages: 400, perSecond: 40, operations: 5 } as const;

/** How long a loop must last: `ms`, and some of the clients' timeouts and of the elections that the system declares. */
const LASTS = { ms: 5000, timeouts: 2, elections: 5 } as const;

/** A kind of message is routine once this many were sent between successes that were at most `withinUs` apart. */
const ROUTINE = { times: 10, withinUs: usFromMs(1000) } as const;

/** How many different messages are remembered for a pair of nodes. A longer loop goes unnoticed. */
const MOST_CONTENTS = 256;

const SHOWN = 6;

/** Fields that only tell one request from another. Any other field that changes counts as progress. */
const IDS = /^(msg_id|in_reply_to|(rpc|request|message)_?(id|number))$/i;

/** The usual types of the messages that pass on a client's request or refuse it. They are new, but no progress. */
const FORWARDED: ReadonlySet<string> = new Set(['forward', 'read', 'write', 'cas', 'txn', 'error']);

/** Either check would report the loop of a laggard later, so a known failure of either covers it. */
const AS_LAGGARD = { formerKind: LEFT_BEHIND_RULE, formerCheckers: [CATCH_UP_CHECK, HEALED_MAJORITY_CHECK] } as const;

interface Sent extends Link {
  readonly kind: string;
  readonly message: unknown;
}

/** What two nodes have sent each other since the last fault or success. */
interface Exchange {
  readonly seen: Set<string>;
  /** The different messages since the last new one, when that was sent, and how many have followed it. */
  loop: Map<string, Sent>;
  fromUs: Micros;
  repeats: number;
}

/** The shortest time without service that can be a standstill. */
export function standstillMs(
  { operationTimeoutMs }: RunOptions,
  { limits: { electionMs = 0 } }: LivenessChecks,
): number {
  return Math.max(LASTS.ms, LASTS.timeouts * operationTimeoutMs, LASTS.elections * electionMs);
}

/**
 * Notices a livelock of guests: no fault is in force, no client is served, and two nodes send each other nothing but
 * messages that they have sent before, as fast as the network carries them. A cluster that advances sends something new.
 *
 * Fast heartbeats repeat too, so a loop of routine messages counts only once the time for recovery is over.
 *
 * It also reports the loops of {@link FutileAnswerDetector}, in which clients may be served.
 */
export class LivelockWatch {
  /** Undefined until a livelock was found. */
  check: CheckResult | undefined;
  private readonly exchanges = new Map<string, Exchange>();
  private readonly invokedUs = new Map<ProcessId, Micros>();
  /** When the operations were invoked that have ended without success since the last fault or success. */
  private failedUs: Micros[] = [];
  private servedUs = Number.NEGATIVE_INFINITY;
  /** How often each kind of message was sent while the cluster served, and the kinds since the last success. */
  private readonly kinds = new Map<string, number>();
  private recentKinds: string[] = [];
  private readonly limitUs: { readonly unusual: Micros; readonly routine: Micros };
  private readonly answers: FutileAnswerDetector;

  constructor(
    options: RunOptions,
    private readonly liveness: LivenessChecks,
    private readonly onFound: (summary: string) => void,
  ) {
    const soonMs = standstillMs(options, liveness);
    this.limitUs = { unusual: usFromMs(soonMs), routine: usFromMs(Math.max(soonMs, options.recoveryMs)) };
    this.answers = new FutileAnswerDetector(liveness, this.limitUs.unusual);
  }

  observe(event: RunEvent): void {
    this.answers.observe(event);
    if (event.kind === 'invoke') this.invokedUs.set(event.process, event.timeUs);
    else if (event.kind === 'fail' || event.kind === 'info') this.failedUs.push(this.invokedUs.get(event.process) ?? 0);
    if (event.kind === 'ok') {
      if (event.timeUs - this.servedUs <= ROUTINE.withinUs)
        for (const kind of this.recentKinds) this.kinds.set(kind, (this.kinds.get(kind) ?? 0) + 1);
      this.servedUs = event.timeUs;
    } else if (event.kind !== 'fault') return;
    this.exchanges.clear();
    this.failedUs = [];
    this.recentKinds = [];
  }

  readonly onSend = (timeUs: Micros, { from, to }: Link, message: unknown): void => {
    const { health } = this.liveness;
    const isTold = this.check && (this.check.verdict === 'invalid' || this.liveness.isExcused);
    if (isTold || health.copied.has(originalOf(from)) || health.copied.has(originalOf(to))) return;
    const futile = this.answers.onSend(timeUs, { from, to }, () => contentOf(message));
    if (futile) this.foundFutile(futile, { from, to }, message, timeUs);
    // A node may repeat itself on one connection while another is still silent.
    if (timeUs < health.tcp.untilUs) return void this.exchanges.clear();
    if (futile || !health.isCalm || health.isBetrayed) return;
    const kind = kindOfMessage(message);
    if (timeUs - this.servedUs <= ROUTINE.withinUs) return void this.recentKinds.push(kind);
    if (FORWARDED.has(messageType(message))) return;
    const nodes = [from, to].sort();
    const exchange = this.exchangeOf(nodes.join());
    const content = `${from} ${contentOf(message)}`;
    if (exchange.seen.has(content)) {
      exchange.repeats++;
      if (!exchange.loop.has(content)) exchange.loop.set(content, { from, to, kind, message });
      if (exchange.repeats >= LEAST.messages && this.isLivelock(exchange, timeUs)) this.found(exchange, nodes, timeUs);
      return;
    }
    if (exchange.seen.size >= MOST_CONTENTS) exchange.seen.clear();
    exchange.seen.add(content);
    Object.assign(exchange, { loop: new Map(), fromUs: timeUs, repeats: 0 });
  };

  private exchangeOf(pair: string): Exchange {
    return getOrAdd(this.exchanges, pair, () => ({ seen: new Set(), loop: new Map(), fromUs: 0, repeats: 0 }));
  }

  private isLivelock({ loop, fromUs, repeats }: Exchange, nowUs: Micros): boolean {
    const forUs = nowUs - fromUs;
    if (forUs < this.limitUs.unusual || 1e6 * repeats < LEAST.perSecond * forUs) return false;
    const sent = [...loop.values()];
    const isRoutine = (kind: string) => (this.kinds.get(kind) ?? 0) >= ROUTINE.times;
    // Before the cluster has served for a while, any message may be routine.
    const isUnusual = [...this.kinds.keys()].some(isRoutine) && sent.some(({ kind }) => !isRoutine(kind));
    return (
      (isUnusual || forUs >= this.limitUs.routine) &&
      new Set(sent.map(({ from }) => from)).size === 2 &&
      this.failedUs.filter((invokedUs) => invokedUs >= fromUs).length >= LEAST.operations
    );
  }

  private found({ loop, fromUs, repeats }: Exchange, nodes: NodeId[], toUs: Micros): void {
    const steps = [...loop.values()].slice(0, SHOWN).map(({ from, message }) => `${from} sends ${textOf(message)}`);
    const what = `${nodes.join(' and ')} repeated the same ${count(loop.size, 'message')} for ${formatDuration(toUs - fromUs)}, while no fault was active and no client was served`;
    const story = [
      `From ${showTime(fromUs)} on, ${nodes.join(' and ')} sent each other ${grouped(repeats)} messages, none of them new.`,
      ...steps.map((step) => `Again and again, ${step}.`),
    ];
    this.report(what, { title: `${what}: ${steps.join('; ')}`, story, nodes, fromUs, toUs }, repeats);
  }

  private foundFutile({ fromUs, commitIndex, repeats }: FutileLoop, link: Link, message: unknown, toUs: Micros): void {
    const { from, to } = link;
    const what = `${from} stayed behind at commit index ${commitIndex} for ${formatDuration(toUs - fromUs)}, and sent ${to} the same message ${grouped(repeats)} times`;
    const story = [
      `From ${showTime(fromUs)} on, ${from} and ${to} could reach each other, and no fault began or ended.`,
      `Again and again, ${from} sends ${textOf(message)}.`,
    ];
    const title = `${what}: ${textOf(message)}`;
    this.report(what, { ...AS_LAGGARD, title, story, nodes: [from, to], fromUs, toUs }, repeats);
  }

  private report(what: string, anomaly: Omit<Anomaly, 'kind' | 'operations'>, messages: number): void {
    const anomalies = [{ ...anomaly, kind: LIVELOCK_CHECK, operations: [] }];
    const found = {
      checker: LIVELOCK_CHECK,
      summary: `${what}.`,
      anomalies,
      facts: { messages },
      ...markedIn([this.check ?? {}]),
    };
    const { isExcused } = this.liveness;
    this.check = isExcused
      ? { ...found, verdict: 'valid', caveat: 'warning', ...allMarked(found, 'lasting-fault') }
      : { ...found, verdict: 'invalid' };
    if (!isExcused) this.onFound(what);
  }
}

function bytesOf(message: unknown): Uint8Array | undefined {
  const bytes = (message as { bytes?: unknown } | null)?.bytes;
  return bytes instanceof Uint8Array ? bytes : undefined;
}

function contentOf(message: unknown): string {
  const bytes = bytesOf(message);
  if (bytes) return Buffer.from(bytes).toString('latin1');
  return JSON.stringify(message, (name, value: unknown) => (IDS.test(name) ? undefined : value));
}

function textOf(message: unknown): string {
  const bytes = bytesOf(message);
  if (!bytes) return describeMessage(message);
  const beginning = Buffer.from(bytes.subarray(0, 40)).toString('latin1');
  return `${count(bytes.length, 'byte')} that begin with "${beginning.replace(/[^ -~]/g, '.')}"`;
}
