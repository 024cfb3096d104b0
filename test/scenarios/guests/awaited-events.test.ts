import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { Timeline } from '../../../src/core/history/timeline.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { compileTo } from '../../support/compile.js';
import { buildFolder, lacksSupervisor } from '../../support/native.js';
import { NATIVE_GUESTS } from '../../support/native-systems.js';
import { played } from '../runs/played.js';

const catalogue = await loadCatalogue(NATIVE_GUESTS);
const folder = buildFolder();

function optionsOf(nemeses: string, more: Partial<RunOptions> & { system: string }): RunOptions {
  const common = { backend: 'sim', seed: 1, timeLimitMs: 3000, rate: 20, operationTimeoutMs: 500 };
  return runOptions({ ...common, nemeses: parsePluginSpecs('nemesis', nemeses), ...more });
}

function spansOf(events: readonly RunEvent[], nemesis: string) {
  const timeline = new Timeline();
  for (const event of events) timeline.observe(event);
  return timeline.spans.filter(({ inject }) => inject.nemesis === nemesis);
}

describe('a fault with until=deposed', () => {
  const raft = { system: 'raft', nodes: 3, timeLimitMs: 6000 };

  it.each(['rounds=1', 'after=calm', 'episode=1'])('outlasts the election of a successor, with %s', async (when) => {
    const nemesis = `pause:target=leader,until=deposed,duration=50ms,interval=2s,${when}`;
    const { events } = await played(optionsOf(nemesis, raft));
    const [pause] = spansOf(events, 'pause');
    const successor = events.find(
      (event) =>
        event.kind === 'status' && event.status.role === 'leader' && event.timeUs > Number(pause?.fromUs) + 50_000,
    );
    expect(Number(pause?.toUs) - Number(successor?.timeUs)).toBeGreaterThanOrEqual(50_000);
    expect(Number(pause?.toUs) - Number(successor?.timeUs)).toBeLessThan(150_000);
  });

  it('lasts only for its duration at a follower', async () => {
    const nemesis = 'pause:target=one,after=calm,victim=2,duration=50ms';
    const [plain] = spansOf((await played(optionsOf(nemesis, raft))).events, 'pause');
    const [waiting] = spansOf((await played(optionsOf(`${nemesis},until=deposed`, raft))).events, 'pause');
    expect(waiting?.toUs).toBe(Number(plain?.toUs));
  });
});

describe.skipIf(await lacksSupervisor())('a paused thread', () => {
  const args = ['-O2', '-pthread', 'races.c', '-fno-inline'];
  const built = () => compileTo(join(folder, 'races'), { compiler: 'cc', args, folder: 'native/races' });

  it('with until=timeout resumes after its client has given up, also under its schedule', async () => {
    const toy = { system: 'races', nodes: 1, systemOptions: { bin: await built() } };
    const nemesis = 'stall:at=put,until=timeout,duration=20ms,interval=10ms,rounds=2,episode=1';
    const { events, record, recorder } = await played(optionsOf(nemesis, toy), undefined, catalogue);
    const holds = spansOf(events, 'stall');
    expect(holds).toHaveLength(2);
    for (const { fromUs, toUs } of holds)
      expect(events.some(({ kind, timeUs }) => kind === 'info' && timeUs > fromUs && timeUs < toUs)).toBe(true);

    const scheduled = recorder.scheduled(record.options, { rule: 'none', checker: 'none' });
    const repeated = await played(scheduled, undefined, catalogue);
    const times = (all: typeof holds) => all.map(({ fromUs, toUs }) => [fromUs, toUs]);
    expect(times(spansOf(repeated.events, 'stall'))).toEqual(times(holds));
  });

  it('with target=leader,until=deposed is one of the leader, and resumes once another node leads', async () => {
    // The toy has no elections, so its status says that n1 takes over from n2 at the hundredth request.
    let asked = 0;
    const status: System['status'] = async (_, node) => ({
      up: true,
      role: node === (++asked < 100 ? 'n2' : 'n1') ? 'leader' : 'follower',
    });
    const system = { ...(catalogue.systems.get('races') as System), status, leaderless: false, mostNodes: 2 };
    const toy = { system: 'races', nodes: 2, timeLimitMs: 20_000, operationTimeoutMs: 5000, rate: 2 };
    const nemesis = 'stall:at=put,target=leader,until=deposed,duration=20ms,interval=500ms,rounds=1';
    const options = optionsOf(nemesis, { ...toy, systemOptions: { bin: await built() } });
    const { events } = await played(options, undefined, { ...catalogue, systems: new Map([['races', system]]) });
    const [hold] = spansOf(events, 'stall');
    const takeover = events.find(
      (each) => each.kind === 'status' && each.node === 'n1' && each.status.role === 'leader',
    );
    expect(hold?.inject.at?.node).toBe('n2');
    expect(hold?.fromUs).toBeLessThan(Number(takeover?.timeUs));
    expect(hold?.toUs).toBeGreaterThan(Number(takeover?.timeUs));
    expect(hold?.toUs).toBeLessThan(Number(takeover?.timeUs) + 300_000);
  });
});
