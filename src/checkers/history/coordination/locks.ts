import { z } from 'zod';
import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { InvokeEvent, Value } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { getOrAdd } from '../../../core/kernel/maps.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../../core/kernel/units.js';
import { livesUntil } from './lease.js';
import { type DescribedOperation, StepChecker } from './story.js';

/** How many acquisitions to remember for each lock. Older ones have long ended. */
const REMEMBERED = 200;

const acquiredSchema = z.object({ lease: z.string(), token: z.number(), ttlMs: z.number() });
const leaseSchema = z.object({ lease: z.string() });
const renewedSchema = z.object({ ttlMs: z.number() });

/**
 * Checks locks that belong to leases:
 *
 * - While the lease of a lock's holder lives, no other client acquires the lock.
 * - Each acquisition has a larger token than all earlier ones. A resource that refuses smaller tokens is safe from clients
 *   whose lease has ended ("fencing").
 * - No client relies on a lock (`hold`) that another client has acquired. No server can promise this, because a stalled
 *   client does not notice that its lease has ended. So only workloads that demonstrate this hazard use `hold`.
 *
 * The operations, whose `key` is the lock:
 *
 * | `f` | value | answer |
 * | --- | --- | --- |
 * | `acquire` | `{ ttlMs }` | `{ lease, token, ttlMs }`; `fail` if another client holds the lock |
 * | `renew` | `{ lease }` | `{ ttlMs }`; 0 if the lease had ended |
 * | `hold` | `{ lease }` | |
 * | `release` | `{ lease }` | |
 */
export function leasedLocks(): Checker {
  return new LeasedLocksChecker();
}

/** One acquisition of a lock. */
interface Holding {
  readonly lease: string;
  readonly token: number;
  readonly ttlMs: number;
  readonly acquired: DescribedOperation;
  /** The operation that extended the lease furthest: the acquisition itself or a renewal. */
  renewed: DescribedOperation;
  untilUs: Micros;
  /** Time at which the holder began to release the lock. */
  releaseUs: Micros;
}

/** One lock. */
interface Lock {
  /** Sorted by token. */
  readonly holdings: Holding[];
  /** The completed acquisition with the largest token. */
  latest: Holding | undefined;
}

class LeasedLocksChecker extends StepChecker {
  readonly name = 'leased-locks';
  private readonly locks = new Map<string, Lock>();
  /**
   * For each acquire in flight: the acquisition with the largest token that had completed when the acquire was invoked.
   * The new token must be larger.
   */
  private readonly before = new Map<InvokeEvent, Holding>();
  private readonly counts = { acquired: 0, refused: 0, renewals: 0 };

  conclude(): CheckResult {
    const { acquired, refused } = this.counts;
    const isTested = acquired > 1;
    // Something was checked only if the same lock was acquired twice: holders of different locks cannot be compared.
    const isCompared = [...this.locks.values()].some(({ holdings }) => holdings.length > 1);
    const held = [...this.locks.values()].filter(({ holdings }) => holdings.length > 0).length;
    return this.result('Wrong locks', claim(OF_CLIENTS.exclusion, acquired, 'acquisition'), this.counts, {
      verdict: isTested ? 'valid' : 'unknown',
      ...(!isTested && { reason: 'thin-evidence' }),
      ...(isTested && !isCompared && { caveat: 'not-judged' }),
      summary: isCompared
        ? `${count(held, 'lock')} had one holder at a time and increasing tokens, over ${count(acquired, 'acquisition')} and ${count(refused, 'refusal')}.`
        : 'No lock was acquired twice, so there is nothing to check.',
    });
  }

  protected begin(invoke: InvokeEvent): void {
    const { f, key = '', timeUs, value } = invoke;
    const lock = this.lock(key);
    if (f === 'acquire' && lock.latest) this.before.set(invoke, lock.latest);
    const holding = f === 'release' ? holdingOf(lock, value) : undefined;
    if (holding) holding.releaseUs = Math.min(holding.releaseUs, timeUs);
  }

  protected end(pair: Required<PairedOperation>): void {
    const { invoke, completion } = pair;
    const lock = this.lock(invoke.key ?? '');
    const earlier = this.before.get(invoke);
    this.before.delete(invoke);
    if (invoke.f === 'acquire' && completion.kind === 'fail') this.counts.refused++;
    if (completion.kind !== 'ok') return;
    if (invoke.f === 'acquire') this.acquired(lock, pair, earlier);
    const holding = holdingOf(lock, invoke.value);
    if (holding && invoke.f === 'renew') this.renewed(lock, holding, pair);
    if (holding && invoke.f === 'hold') this.held(lock, holding, pair);
  }

  private acquired(lock: Lock, pair: Required<PairedOperation>, earlier: Holding | undefined): void {
    this.counts.acquired++;
    const { lease, token, ttlMs } = acquiredSchema.parse(pair.completion.value);
    const text = `acquired the lock with token ${token}, for ${formatDuration(usFromMs(ttlMs))}`;
    const step = { ...pair, text };
    const untilUs = livesUntil(pair.invoke.timeUs, ttlMs);
    const releaseUs = Number.POSITIVE_INFINITY;
    const holding: Holding = { lease, token, ttlMs, acquired: step, renewed: step, untilUs, releaseUs };
    if (earlier && earlier.token >= token) {
      const title = `got token ${token}, which is not larger than the earlier token ${earlier.token}`;
      const because = 'A resource cannot tell which of the two clients holds the lock.';
      this.report('token-order', title, step, [earlier.acquired], [because]);
    }
    const { holdings } = lock;
    const index = holdings.findLastIndex((each) => each.token <= token) + 1;
    holdings.splice(index, 0, holding);
    if (index === holdings.length - 1) lock.latest = holding;
    this.requireEnded(holdings[index - 1], holding);
    this.requireEnded(holding, holdings[index + 1]);
    if (holdings.length > REMEMBERED) holdings.shift();
  }

  private renewed(lock: Lock, holding: Holding, pair: Required<PairedOperation>): void {
    const { ttlMs } = renewedSchema.parse(pair.completion.value);
    if (ttlMs <= 0) return;
    this.counts.renewals++;
    const untilUs = livesUntil(pair.invoke.timeUs, ttlMs);
    if (untilUs <= holding.untilUs) return;
    holding.untilUs = untilUs;
    holding.renewed = { ...pair, text: `renewed the lease of token ${holding.token}` };
    this.requireEnded(holding, lock.holdings[lock.holdings.indexOf(holding) + 1]);
  }

  /** Checks that the holder's lease had ended, or its release had begun, when the next client acquired the lock. */
  private requireEnded(holder: Holding | undefined, next: Holding | undefined): void {
    if (holder === undefined || next === undefined) return;
    const acquiredUs = next.acquired.completion.timeUs;
    if (acquiredUs >= Math.min(holder.untilUs, holder.releaseUs)) return;
    const until = showTime(holder.untilUs);
    const title = `acquired the lock with token ${next.token}, although the lease of token ${holder.token} was valid until at least ${until}`;
    const steps = holder.renewed === holder.acquired ? [holder.acquired] : [holder.acquired, holder.renewed];
    this.report('two-holders', title, next.acquired, steps, [
      `The holder of token ${holder.token} had not released the lock, so two clients held it.`,
    ]);
  }

  /** Checks that no other client had acquired the lock by the end of a `hold`. */
  private held(lock: Lock, holding: Holding, pair: Required<PairedOperation>): void {
    const next = lock.holdings[lock.holdings.indexOf(holding) + 1];
    if (next === undefined || next.acquired.completion.timeUs >= pair.completion.timeUs) return;
    const ttl = formatDuration(usFromMs(holding.ttlMs));
    const step = { ...pair, text: `stalled and then relied on token ${holding.token}` };
    const title = `relied on token ${holding.token} after another client had received token ${next.token}: two clients held the lock`;
    this.report(
      'outlived-lease',
      title,
      step,
      [holding.acquired, next.acquired],
      [
        `Without renewals, the lease of token ${holding.token} lasts ${ttl}: it could expire from ${showTime(holding.untilUs)} on. The client was stalled and did not notice. The server gave the lock to the next client, as promised.`,
        `Fencing tokens make this safe: a resource that has seen token ${next.token} must refuse token ${holding.token}.`,
      ],
    );
  }

  private lock(key: string): Lock {
    return getOrAdd(this.locks, key, () => ({ holdings: [], latest: undefined }));
  }

  protected titleOf(what: string, { invoke, completion }: DescribedOperation): string {
    const { process, key = 'the lock' } = invoke;
    return `${key} at ${showTime(completion.timeUs)}: process ${process} ${what}`;
  }
}

function holdingOf({ holdings }: Lock, value: Value | undefined): Holding | undefined {
  const asked = leaseSchema.safeParse(value);
  if (!asked.success) return undefined;
  return holdings.findLast(({ lease }) => lease === asked.data.lease);
}
