import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../../../src/checkers/common/check-events.js';
import type { CheckResult } from '../../../../../src/core/contracts/checker.js';
import type { Workload } from '../../../../../src/core/contracts/workload.js';
import { ENDED_LEASES } from '../../../../../src/core/generator/ended-leases.js';
import type { Operation, Outcome } from '../../../../../src/core/history/events.js';
import { Random } from '../../../../../src/core/kernel/random.js';
import lock from '../../../../../workloads/lock.js';
import registry from '../../../../../workloads/registry.js';
import { MemoryServer } from '../../../../support/coordination/memory-server.js';
import { simulateRun } from '../../../../support/coordination/simulated-run.js';
import { sized } from '../../../../support/nightly.js';

function checked(workload: Workload, seed: number, Server = MemoryServer): Promise<CheckResult[]> {
  const { options } = ENDED_LEASES;
  const run = workload.create({ options: workload.options.parse(options), random: new Random(1), concurrency: 1 });
  return checkEvents([simulateRun(workload, seed, { options, Server }).events], run.checkers(), 1000);
}

/** Frees what a lease held, but still renews the lease. */
class KeepsLeases extends MemoryServer {
  private readonly revoked = new Set<string>();

  override perform(operation: Operation, nowUs: number): Outcome {
    const { f, value } = operation;
    if (f === 'release' || f === 'unregister') this.revoked.add(Object(value).lease);
    const isRevived = f === 'renew' && this.revoked.has(Object(value).lease);
    return isRevived ? { type: 'ok', value: { ttlMs: 2000 } } : super.perform(operation, nowUs);
  }
}

/** Frees a lock whoever holds it. */
class ReleasesAnyHolder extends MemoryServer {
  private readonly holders = new Map<string | undefined, string>();

  override perform(operation: Operation, nowUs: number): Outcome {
    const { f, key } = operation;
    const lease = this.holders.get(key) ?? '';
    const outcome = super.perform(f === 'release' ? { ...operation, value: { lease } } : operation, nowUs);
    if (f === 'acquire' && outcome.type === 'ok') this.holders.set(key, Object(outcome.value).lease);
    return outcome;
  }
}

describe.each([lock, registry] as Workload[])('clients of $name that use ended leases', (workload) => {
  it('accept a correct server, whatever the delays and lost answers', async () => {
    for (let seed = 1; seed <= sized(5, 100); seed++) {
      const checks = await checked(workload, seed);
      expect(checks).toMatchObject([{ verdict: 'valid' }, { verdict: 'valid' }]);
      expect(checks[1]?.facts.refused).toBeGreaterThan(0);
    }
  });

  it('find a server that renews them', async () => {
    const [anomaly] = (await checked(workload, 1, KeepsLeases))[1]?.anomalies ?? [];
    expect(anomaly?.kind).toBe('revived-lease');
    expect(anomaly?.story.join('\n')).toMatch(/gave up the lease (\w+).\n.*renewed the lease \1 .* the violation/);
  });
});

it("a second release that frees the next holder's lock is found", async () => {
  const [check] = await checked(lock as Workload, 1, ReleasesAnyHolder);
  expect(check?.anomalies[0]).toMatchObject({ kind: 'two-holders', title: expect.stringMatching(/^lock0/) });
});
