import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../../../src/core/kernel/random.js';
import { isValid } from '../../../../../support/etcd-reports/all-orders.js';
import { CORRUPTIONS } from '../../../../../support/etcd-reports/corrupt.js';
import { generate, type Shape } from '../../../../../support/etcd-reports/generate.js';
import { judge } from '../../../../../support/etcd-reports/judge.js';
import { sized } from '../../../../../support/nightly.js';

const TRAFFIC = ['etcd', 'kubernetes', 'puts', 'puts and deletes'] as const;

const smallShapes: fc.Arbitrary<Shape> = fc.record({
  traffic: fc.constantFrom('etcd', ...TRAFFIC),
  operations: fc.integer({ min: 7, max: 12 }),
  timedOut: fc.integer({ min: 0, max: 5 }),
  outages: fc.constant(1),
  keys: fc.integer({ min: 1, max: 3 }),
  clients: fc.integer({ min: 1, max: 4 }),
  versions: fc.boolean(),
  watches: fc.integer({ min: 0, max: 2 }),
});

describe("the checker of etcd's reports", () => {
  it('agrees with a search through all orders on small reports, valid and corrupted', async () => {
    const decided = { valid: 0, invalid: 0, unknown: 0 };
    const corruptions = fc.array(fc.constantFrom(...Object.values(CORRUPTIONS)), { maxLength: 3 });
    await fc.assert(
      fc.asyncProperty(smallShapes, fc.nat(), corruptions, async (shape, seed, chosen) => {
        const report = generate(shape, seed);
        const random = new Random(seed);
        for (const corrupt of chosen) corrupt(report, random);
        const { verdict, operations } = await judge([...report.operations, ...report.watches]);
        // Skip reports with missing writes: the checker then judges only a part, and says so.
        if (verdict !== 'invalid' && /are missing|nothing to check/.test(operations.summary)) return;
        decided[verdict]++;
        expect(verdict).toBe(isValid(report, shape.versions) ? 'valid' : 'invalid');
      }),
      { numRuns: sized(320, 800), seed: 1 },
    );
    expect(Math.min(decided.valid, decided.invalid)).toBeGreaterThan(sized(60, 150));
  });

  it('accuses no part of a valid report', async () => {
    await fc.assert(
      fc.asyncProperty(smallShapes, fc.nat(), async (shape, seed) => {
        const { operations, watches } = generate({ ...shape, operations: 150, clients: 6, watches: 3 }, seed);
        const ofOneClient = operations.filter(({ ClientId }) => ClientId === 0);
        expect((await judge([...ofOneClient, ...watches])).verdict).toBe('valid');
        expect((await judge(watches)).verdict).toBe('valid');
      }),
      { numRuns: sized(20, 40), seed: 1 },
    );
  });

  it.each(TRAFFIC)('finds the timed-out writes that took effect in %s traffic with little search', async (traffic) => {
    for (const watches of [0, 3]) {
      const shape = { traffic, operations: 800, timedOut: 100, outages: 1, keys: 10, clients: 12, versions: true };
      const report = generate({ ...shape, watches }, 1);
      const { verdict, operations } = await judge([...report.operations, ...report.watches]);
      expect(verdict).toBe('valid');
      expect(operations.summary).toMatch(/^800 operations are linearizable/);
      expect(operations.facts.statesVisited).toBeGreaterThan(20);
      expect(operations.facts.statesVisited).toBeLessThan(2000);
    }
  });
});
