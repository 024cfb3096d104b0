// Assay's package, used as on any machine.
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { realTimeCounterCaveat } from '../../../src/guests/linux/host.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';

async function assay(words: string): Promise<RunRecord> {
  const { stdout, stderr } = await execa('node_modules/.bin/assay', [...words.split(' '), '--json'], { reject: false });
  expect(stdout, stderr).toMatch(/^\{/);
  const record: RunRecord = JSON.parse(stdout);
  console.log(`assay ${words}\n  ${record.verdict}, events ${record.streamHash}, calls ${record.facts.systemCalls}`);
  return record;
}

async function expectReplay({ id, verdict, streamHash, facts }: RunRecord): Promise<void> {
  expect(streamHash).toBeDefined();
  expect(facts.replayDoubt).toBeUndefined();
  expect(facts.replayLimit).toBe(realTimeCounterCaveat());
  expect(await assay(`replay ${id}`)).toMatchObject({ verdict, streamHash, facts: { systemCalls: facts.systemCalls } });
}

describe("Assay's package on arm64", () => {
  it('finds three servers of etcd valid under a partition and a power failure, twice with equal hashes', async () => {
    const faults = 'partition:interval=1s,duration=1s,power:interval=1s,duration=1s';
    const record = await assay(`run etcd-guest --backend sim --nemesis ${faults} --time-limit 6s --rate 30 --seed 1`);
    console.log(record.checks.map(({ checker, summary }) => `  ${checker}: ${summary}`).join('\n'));
    expect(record.verdict).toBe('valid');
    await expectReplay(record);
  });

  it.each(['cc', 'go'])('finds a planted race by holding threads at a function, and replays it: %s', async (tool) => {
    const load = '--workload register:keys=1 --nemesis stall:at=put,duration=30ms,interval=10ms --time-limit 1s';
    const record = await assay(`run races --bin ./races-${tool} --race cas ${load} --seed 1`);
    console.log(`  ${record.narrative[0]}`);
    expect(record.checks).toContainEqual(expect.objectContaining({ checker: 'linearizability', verdict: 'invalid' }));
    await expectReplay(record);
  });
});
