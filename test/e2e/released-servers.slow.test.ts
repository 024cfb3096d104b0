import { describe, expect, it } from 'vitest';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { lacksSupervisor } from '../support/native.js';
import { sized } from '../support/nightly.js';
import { lacksPackages } from '../support/requirements.js';
import { runInSimulator } from '../support/run-in-docker.js';

const NATS = ['nats', '--release', '2.15.3', '--rate', '10'];
const ZOOKEEPER = ['zookeeper', '--release', '3.9.6', '--rate', '10'];

async function validRun(server: readonly string[], nemesis: string, seconds: number): Promise<RunRecord> {
  const record = await runInSimulator([...server, '--nemesis', nemesis, '--time-limit', `${seconds}s`]);
  expect(record.verdict, record.narrative.join(' ')).toBe('valid');
  return record;
}

function summaryOf({ checks }: RunRecord, name: string): string | undefined {
  return checks.find(({ checker }) => checker === name)?.summary;
}

describe.skipIf(lacksPackages() || (await lacksSupervisor()))('a published release', () => {
  it('of nats replaces its leader by an empty server, which catches up', async () => {
    const record = await validRun(NATS, 'membership:change=leader,interval=1s,duration=3s,rounds=1', 6);
    expect(summaryOf(record, 'reported-status')).toContain('no term had two leaders');
    expect(summaryOf(record, 'catch-up')).toContain('every node reached commit index');
    expect(summaryOf(record, 'raft-messages')).toMatch(/^[\d,]+ messages in 2 Raft groups break no safety property/);
  });

  it.each([NATS, ZOOKEEPER, [...ZOOKEEPER, '--basic']].map((flags) => flags.join(' ')))(
    'deletes keys and keeps large values: %s',
    async (flags) => {
      // Each JVM takes seconds to start.
      const nodes = flags.startsWith('zookeeper') ? sized(['--nodes', '2'], []) : [];
      const workload = ['--workload', 'register:deletes=1,large=0.2'];
      const { counts } = await validRun([...flags.split(' '), ...nodes, ...workload], 'none', 6);
      expect(counts).toMatchObject({ fail: 0, info: 0 });
    },
  );

  it('of nats hands its leadership over', async () => {
    const { counts } = await validRun(NATS, 'transfer:interval=1s,duration=3s,rounds=2', 15);
    expect(counts.leaderChanges).toBeGreaterThan(0);
  });

  it('of zookeeper serves the npm client, also after its leader was killed', async () => {
    const { counts } = await validRun(
      [...ZOOKEEPER, '--basic'],
      'kill:target=leader,interval=1s,duration=3s,rounds=1',
      6,
    );
    expect(counts.leaderChanges).toBeGreaterThan(0);
    expect(counts.ok).toBeGreaterThan(30);
  });

  it('of zookeeper shrinks to two members and grows again, and its nodes agree on them', async () => {
    const record = await validRun(ZOOKEEPER, 'membership:change=shrink,interval=1s,duration=3s,rounds=1', 10);
    expect(summaryOf(record, 'reported-status')).toContain('The nodes agreed on the members.');
    expect(summaryOf(record, 'quorum-messages')).toMatch(/messages break no safety property of Zab/);
  });
});
