import { z } from 'zod';
import type { Checker, CheckResult } from '../../../core/contracts/checker.js';
import { claim } from '../../../core/contracts/property.js';
import { OF_CLIENTS } from '../../../core/contracts/property-catalogue.js';
import type { PairedOperation } from '../../../core/history/pairing.js';
import { count } from '../../../core/kernel/count.js';
import { formatDuration, showTime, usFromMs } from '../../../core/kernel/units.js';
import { type DescribedOperation, StepChecker } from './story.js';

const leaseSchema = z.object({ lease: z.string() });
const renewedSchema = z.object({ ttlMs: z.number() });

/**
 * Checks that no `renew` extends a lease after its `release` or `unregister` was acknowledged. A renewal that overlaps
 * with those may succeed. Each lease must have its own id.
 */
export function endedLeases(): Checker {
  return new EndedLeasesChecker();
}

class EndedLeasesChecker extends StepChecker {
  readonly name = 'ended-leases';
  /** The first acknowledged end of each lease, by its key and id. */
  private readonly ends = new Map<string, DescribedOperation>();
  private refused = 0;

  conclude(): CheckResult {
    const { refused, ends } = this;
    const outcome =
      refused > 0
        ? { summary: `No lease came back after it was given up, in ${count(refused, 'attempt')} to renew one.` }
        : ({ summary: 'No client tried to renew a lease that it had given up.', caveat: 'not-judged' } as const);
    const property = claim(OF_CLIENTS.leases, refused, 'late renewal');
    return this.result('Wrong leases', property, { ended: ends.size, refused }, { verdict: 'valid', ...outcome });
  }

  protected begin(): void {}

  protected end(pair: Required<PairedOperation>): void {
    const { invoke, completion } = pair;
    if (!['renew', 'release', 'unregister'].includes(invoke.f) || completion.kind === 'info') return;
    const { lease } = leaseSchema.parse(invoke.value);
    const name = `${invoke.key} ${lease}`;
    const end = this.ends.get(name);
    if (invoke.f !== 'renew') {
      if (!end && completion.kind === 'ok') this.ends.set(name, { ...pair, text: `gave up the lease ${lease}` });
      return;
    }
    if (!end || invoke.timeUs <= end.completion.timeUs) return;
    const ttlMs = completion.kind === 'ok' ? renewedSchema.parse(completion.value).ttlMs : 0;
    if (ttlMs <= 0) {
      this.refused++;
      return;
    }
    const text = `renewed the lease ${lease} for ${formatDuration(usFromMs(ttlMs))}`;
    const title = `${text}, although it had been given up at ${showTime(end.completion.timeUs)}`;
    const because = 'The server had confirmed the end of the lease, so it had to refuse the renewal.';
    this.report('revived-lease', title, { ...pair, text }, [end], [because]);
  }

  protected titleOf(what: string, { invoke, completion }: DescribedOperation): string {
    return `${invoke.key} at ${showTime(completion.timeUs)}: process ${invoke.process} ${what}`;
  }
}
