import { expect, it } from 'vitest';
import { SharedLog } from '../../../../src/consensus/multiraft/shared-log.js';
import type { DurableRecord, Effect } from '../../../../src/core/contracts/protocol.js';

/** A fake disk that executes the log's writes. */
class Disk {
  records: DurableRecord[] = [];
  rewrites = 0;
  token = 0;

  readonly carryOut = (effect: Effect<never>): void => {
    if (effect.kind !== 'persist') return;
    if (effect.mode === 'replace') this.rewrites++;
    this.records = effect.mode === 'replace' ? [...effect.records] : [...this.records, ...effect.records];
    this.token = effect.token ?? 0;
  };
}

const write = (mode: 'append' | 'replace', ...records: object[]) =>
  ({ kind: 'persist', mode, records, then: [] }) as const;

it('one sync serves all groups that wait for the one before', () => {
  const log = new SharedLog();
  const disk = new Disk();
  log.write('g1', write('append', { a: 1 }));
  log.flush(disk.carryOut);
  log.write('g2', write('append', { b: 1 }));
  log.write('g3', write('append', { c: 1 }));
  log.flush(disk.carryOut);
  expect(disk.records).toHaveLength(1);
  expect(log.completed(disk.token).map(({ group }) => group)).toEqual(['g1']);
  log.flush(disk.carryOut);
  expect(disk.records).toHaveLength(3);
  expect(log.completed(disk.token).map(({ group }) => group)).toEqual(['g2', 'g3']);
});

it('a snapshot outdates only the records of its own group, also after the file was rewritten', () => {
  const log = new SharedLog();
  const disk = new Disk();
  const store = (group: string, mode: 'append' | 'replace', record: object) => {
    log.write(group, write(mode, record));
    log.flush(disk.carryOut);
    log.completed(disk.token);
  };
  store('g2', 'append', { kept: 1 });
  for (let index = 0; index < 1200; index++) store('g1', 'append', { index });
  store('g1', 'replace', { snapshot: 1 });
  expect(disk.rewrites).toBe(1);
  store('g2', 'append', { kept: 2 });
  const recovered = new SharedLog().recover(disk.records);
  expect(recovered.get('g1')).toEqual([{ snapshot: 1 }]);
  expect(recovered.get('g2')).toEqual([{ kept: 1 }, { kept: 2 }]);
});
