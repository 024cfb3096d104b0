import { expect, it } from 'vitest';
import { functionsSection } from '../../../src/results/report/campaign/functions-section.js';
import type { CampaignRecord } from '../../../src/results/store/campaign-record.js';
import type { CoveredFunction } from '../../../src/results/store/function-coverage.js';
import { describeGaps } from '../../../src/results/words/describe-gaps.js';

function file(path: string, ran: number, never: number, name = 'step'): CoveredFunction[] {
  const [own = ''] = path.split('/');
  return Array.from({ length: ran + never }, (_, at) => ({
    name: `${own}.T${at}.${name}`,
    package: own,
    file: `example.org/${path}`,
    reach: at < ran ? 'calm' : 'never',
  }));
}

it('the gaps begin with code whose neighbours ran, near consensus and storage, and not with the largest unused package', () => {
  const functions = [
    ...file('client/client.go', 3, 200, 'saveSnapshot'),
    ...file('proxy/proxy.go', 0, 100),
    ...file('admin/users.go', 10, 10),
    ...file('admin/names.go', 20, 40, 'String'),
    ...file('wal/repair.go', 10, 8),
  ];
  const coverage = { functions, durationUs: 1, limits: [], lacks: [] };
  expect(describeGaps(coverage)).toBe(
    '43 of 401 functions ran. Largest gaps: wal/repair.go (10 of 18), admin/users.go (10 of 20).',
  );
  const page = functionsSection({ functions: coverage } as unknown as CampaignRecord)?.text ?? '';
  expect([...page.matchAll(/<(?:th scope="row"|summary)>([\w/.]+)/g)].map(([, name]) => name)).toEqual([
    ...['wal/repair.go', 'admin/users.go'],
    ...['wal', 'admin', 'client', 'proxy'],
  ]);
});
