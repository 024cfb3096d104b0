import { z } from 'zod';
import { type Checker, type CheckResult, NOT_TESTED } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { InvokeEvent, RunEvent, Value } from '../../../core/history/events.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { formatDuration, type Micros, showTime, usFromMs } from '../../../core/kernel/units.js';
import { goneAfterMs, livesUntil } from './lease.js';
import { QuietTimeTracker } from './quiet-time.js';
import { type DescribedOperation, StepChecker } from './story.js';

const askedSchema = z.object({ instance: z.string() });
const leaseSchema = z.object({ ttlMs: z.number() });
const foundSchema = z.array(z.string());

/**
 * Checks a service registry, in which instances live as long as their leases:
 *
 * - An instance is found by every discovery from its registration until the end of its lease.
 * - Once its lease has ended, and at once after it was unregistered, it is never found again.
 *
 * Each instance is registered once. The operations, whose `key` is the service:
 *
 * | `f` | value | answer |
 * | --- | --- | --- |
 * | `register` | `{ instance, ttlMs }` | `{ ttlMs }`: the time to live that the server chose |
 * | `renew` | `{ instance }` | `{ ttlMs }`; 0 if the lease had ended |
 * | `unregister` | `{ instance }` | |
 * | `discover` | | the names of the instances |
 */
export function registrations(): Checker {
  return new RegistrationsChecker();
}

/** What is known about one instance. */
interface Instance {
  readonly name: string;
  readonly registration: InvokeEvent;
  ttlMs: number;
  failed: boolean;
  /** From this time on, it is certain that the instance was registered. */
  registeredUs?: Micros;
  /** The acknowledged registration or renewal that extended the lease furthest. */
  lease?: { readonly step: DescribedOperation; readonly untilUs: Micros };
  /** Number of renewals and registrations that may still take effect. */
  running: number;
  /** The latest time at which the lease may have been renewed. */
  renewedUs: Micros;
  unregisterUs?: Micros;
  unregistered?: DescribedOperation;
  /** The first discovery that did not return the instance although it was registered. */
  missing?: DescribedOperation;
  /** Whether a violation of this instance was reported. Only the first one is. */
  isWrong?: boolean;
}

class RegistrationsChecker extends StepChecker {
  readonly name = 'registrations';
  private readonly calm = new QuietTimeTracker();
  /** By service and by name. */
  private readonly services = new Map<string, Map<string, Instance>>();
  /** Instances that no discovery has missed yet, by service. */
  private readonly present = new Map<string, Set<Instance>>();
  private readonly counts = { registered: 0, renewals: 0, discoveries: 0, ended: 0 };
  /** Whether a discovery began after an instance of its service had been registered. */
  private wasLookedFor = false;

  override observe(event: RunEvent): void {
    this.calm.observe(event);
    super.observe(event);
  }

  conclude(): CheckResult {
    const { registered, discoveries, ended } = this.counts;
    const isTested = registered > 0 && discoveries > 0;
    const untested = !this.wasLookedFor && { [NOT_TESTED]: 'no lookup followed a registration of its service' };
    const facts = { ...this.counts, ...untested };
    return this.result('Wrong registry', claim(OF_CLIENTS.discovery, discoveries, 'lookup'), facts, {
      verdict: isTested ? 'valid' : 'unknown',
      ...(!isTested && { reason: 'thin-evidence' }),
      summary: isTested
        ? `${count(discoveries, 'discovery', 'discoveries')} found every instance whose lease was valid, out of ${count(registered, 'registered instance')}. ${ended === 0 ? 'No instance was seen to disappear' : `${count(ended, 'instance')} disappeared later`}.`
        : 'No instance was registered and discovered, so there is nothing to check.',
    });
  }

  protected begin(invoke: InvokeEvent): void {
    const { f, key = '', timeUs } = invoke;
    if (f === 'register') {
      const { instance: name } = askedSchema.parse(invoke.value);
      const { ttlMs } = leaseSchema.parse(invoke.value);
      const instance = { name, registration: invoke, ttlMs, failed: false, running: 1, renewedUs: timeUs };
      const service = this.services.get(key) ?? new Map<string, Instance>();
      this.services.set(key, service.set(name, instance));
      this.present.set(key, (this.present.get(key) ?? new Set()).add(instance));
    } else if (f === 'renew' || f === 'unregister') {
      const instance = this.instanceOf(invoke);
      if (instance && f === 'renew') instance.running++;
      if (instance && f === 'unregister') instance.unregisterUs ??= timeUs;
    }
  }

  protected end(pair: Required<PairedOperation>): void {
    const { invoke, completion } = pair;
    if (invoke.f === 'discover') {
      if (completion.kind === 'ok') this.discovered(pair, foundSchema.parse(completion.value));
      return;
    }
    const instance = this.instanceOf(invoke);
    if (instance === undefined) return;
    const isOk = completion.kind === 'ok';
    if (invoke.f === 'unregister') {
      if (isOk) instance.unregistered ??= { ...pair, text: `unregistered ${instance.name}` };
      return;
    }
    instance.running--;
    if (completion.kind !== 'fail') instance.renewedUs = completion.timeUs;
    if (invoke.f === 'register' && completion.kind === 'fail') instance.failed = true;
    if (isOk) this.renewed(instance, pair, leaseSchema.parse(completion.value).ttlMs);
  }

  private renewed(instance: Instance, pair: Required<PairedOperation>, ttlMs: number): void {
    const { f, timeUs } = pair.invoke;
    // A time to live of 0 means that the lease had ended. That is no violation by itself: only discoveries show whether
    // it ended too early.
    if (ttlMs <= 0) return;
    instance.ttlMs = ttlMs;
    if (f === 'register') {
      this.counts.registered++;
      instance.registeredUs = Math.min(instance.registeredUs ?? pair.completion.timeUs, pair.completion.timeUs);
    } else this.counts.renewals++;
    const untilUs = livesUntil(timeUs, ttlMs);
    if (untilUs <= (instance.lease?.untilUs ?? 0)) return;
    const what = f === 'register' ? 'registered' : 'renewed the lease of';
    const text = `${what} ${instance.name}: it lives for ${formatDuration(usFromMs(ttlMs))}`;
    instance.lease = { step: { ...pair, text }, untilUs };
    this.requireAlive(instance);
  }

  private discovered(pair: Required<PairedOperation>, found: readonly string[]): void {
    this.counts.discoveries++;
    const { key = '' } = pair.invoke;
    const step = { ...pair, text: `discovered ${found.join(', ') || 'no instance'}` };
    const service = this.services.get(key);
    for (const name of found) {
      const instance = service?.get(name);
      if (instance) this.requirePossible(instance, step);
      else this.blame(undefined, 'unknown-instance', `found ${name}, which no client had registered`, step, []);
    }
    const names = new Set(found);
    const present = this.present.get(key) ?? [];
    for (const instance of present) {
      if (pair.invoke.timeUs <= (instance.registeredUs ?? Number.POSITIVE_INFINITY)) continue;
      this.wasLookedFor = true;
      if (names.has(instance.name)) continue;
      instance.missing = step;
      this.counts.ended++;
      this.present.get(key)?.delete(instance);
      this.requireAlive(instance);
    }
  }

  /** Checks a discovery that found the instance. */
  private requirePossible(instance: Instance, step: DescribedOperation): void {
    const { name, failed, missing, unregistered, lease, registration } = instance;
    const { invoke, completion } = step;
    const known = lease ? [lease.step] : [];
    if (instance.isWrong) return;
    if (failed) {
      const because = [`The registration at ${showTime(registration.timeUs)} had failed.`];
      this.blame(instance, 'unknown-instance', `found ${name}, whose registration had failed`, step, known, because);
    } else if (unregistered && invoke.timeUs > unregistered.completion.timeUs) {
      const when = showTime(unregistered.completion.timeUs);
      this.blame(instance, 'outlived-lease', `found ${name}, which had been unregistered at ${when}`, step, [
        unregistered,
      ]);
    } else if (missing && invoke.timeUs > missing.completion.timeUs) {
      const title = `found ${name}, which had disappeared before`;
      this.blame(
        instance,
        'reappeared',
        title,
        step,
        [...known, missing],
        ['Once an instance is gone, no later discovery may return it.'],
      );
    } else if (instance.running === 0 && !missing) {
      const fromUs = Math.max(instance.renewedUs, this.calm.sinceUs);
      const limitMs = goneAfterMs(instance.ttlMs);
      if (invoke.timeUs > fromUs + usFromMs(limitMs)) {
        const since = formatDuration(invoke.timeUs - instance.renewedUs);
        const title = `found ${name}, whose lease of ${formatDuration(usFromMs(instance.ttlMs))} was last renewed ${since} earlier`;
        this.blame(instance, 'outlived-lease', title, step, known, [
          `The cluster had been undisturbed since ${showTime(this.calm.sinceUs)}, so ${name} had to disappear within ${formatDuration(usFromMs(limitMs))}.`,
        ]);
      }
    }
    instance.registeredUs = Math.min(instance.registeredUs ?? completion.timeUs, completion.timeUs);
  }

  /** Checks that the lease had ended when a discovery missed the instance. */
  private requireAlive(instance: Instance): void {
    const { name, missing, lease, unregisterUs, isWrong } = instance;
    if (missing === undefined || lease === undefined || isWrong) return;
    const missedUs = missing.completion.timeUs;
    if (missedUs >= lease.untilUs || (unregisterUs ?? Number.POSITIVE_INFINITY) < missedUs) return;
    const title = `did not find ${name}, whose lease was valid until at least ${showTime(lease.untilUs)}`;
    this.blame(
      instance,
      'lost-instance',
      title,
      missing,
      [lease.step],
      [
        `No client had unregistered ${name}. Its lease began or was renewed at ${showTime(lease.step.invoke.timeUs)} or later.`,
      ],
    );
  }

  private instanceOf({ key = '', value }: { readonly key?: string; readonly value?: Value }): Instance | undefined {
    return this.services.get(key)?.get(askedSchema.parse(value).instance);
  }

  private blame(instance: Instance | undefined, ...violation: Parameters<StepChecker['report']>): void {
    if (instance) instance.isWrong = true;
    this.report(...violation);
  }

  protected titleOf(what: string, { invoke, completion }: DescribedOperation): string {
    const { process, key = 'the registry' } = invoke;
    return `process ${process} ${what}, in ${key} at ${showTime(completion.timeUs)}`;
  }
}
