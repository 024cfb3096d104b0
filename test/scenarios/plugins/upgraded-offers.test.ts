import { expect, it } from 'vitest';
import { completeSystem } from '../../../src/core/contracts/adapter/complete-system.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { CATALOGUE, played } from '../runs/played.js';
import backups from './pulling-backups.js';

it('a run and its schedule use only the further offers that the upgraded version has too', async () => {
  const system = completeSystem({
    ...backups,
    offers: ({ bug }: { bug: string }) => backups.offers.filter((offer) => bug === 'none' || offer !== 'delete'),
    upgrades: { options: ['bug'], otherVersion: () => ({ bug: 'merges-snapshot' }) },
  });
  const catalogue = { ...CATALOGUE, systems: new Map([[system.name, system]]) };
  const nemeses = [{ name: 'upgrade', options: { interval: '200ms' } }];
  const load = { rate: 40, timeLimitMs: 3000, workloadOptions: { deletes: '0.5', large: '0.2' } };
  const first = await played(runOptions({ system: system.name, nodes: 3, nemeses, ...load }), undefined, catalogue);
  const scheduled = first.recorder.scheduled(first.record.options, { rule: 'any', checker: 'any' });
  for (const { record, events } of [first, await played(scheduled, undefined, catalogue)]) {
    expect(events).toContainEqual(expect.objectContaining({ key: 'large1' }));
    expect(events).not.toContainEqual(expect.objectContaining({ f: 'delete' }));
    expect(record.facts.notUsed).toContain('does not offer delete');
  }
});
