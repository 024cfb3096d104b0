import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Backend } from '../../../src/backends/cluster.js';
import type { CampaignEnvironment } from '../../../src/campaign/runs/environment.js';
import { certify, resumeCampaign } from '../../../src/campaign/strategies/certify/certify.js';
import type { CertifyOptions } from '../../../src/campaign/strategies/certify/options.js';
import { planCampaign } from '../../../src/campaign/strategies/certify/plan-campaign.js';
import { mergeShards } from '../../../src/campaign/strategies/merge-shards.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { hasTrait } from '../../../src/core/ports/fault-kinds.js';
import { calibrationText } from '../../../src/results/store/calibration.js';
import type { RunOptions } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { planRun } from '../../../src/run/plan/plan-run.js';
import { imaginaryPool } from '../../support/campaign-runs.js';
import { type FaultSpan, spansOf } from '../../support/fault-spans.js';
import { ignoreMachineLoad } from '../../support/machine-load.js';
import { SMALL, smallEnvironment } from '../../support/small-campaign.js';
import { unreliable } from '../../support/unreliable-backend.js';

ignoreMachineLoad();

const all = await loadCatalogue('.');
const SERVERS: CertifyOptions = { ...SMALL, backends: ['real'], rate: 15, nodeClients: 2, drawnLoad: ['recoveryMs'] };

/** An environment in which the simulator stands in for Docker, with kills and partitions. */
async function environmentWith(more: Partial<CampaignEnvironment> = {}, backend: Backend = unreliable(() => false)) {
  const small = await smallEnvironment(more);
  const nemeses = new Map([...all.nemeses].filter(([name]) => name === 'kill' || name === 'partition'));
  const stored: RunOptions[] = [];
  const environment: CampaignEnvironment = {
    ...small,
    catalogue: { ...small.catalogue, nemeses, backends: new Map([['real', backend]]) },
    onRun: ({ options }) => void stored.push(options),
  };
  return { environment, stored };
}

describe('a certification of servers', () => {
  it('measures them first, and its command repeats the same runs without measuring', async () => {
    const first = await environmentWith();
    const { record } = await certify({ ...SERVERS, systemOptions: { electionTimeoutMs: '2s' } }, first.environment);
    const { calibration = {} } = record;
    expect(record).toMatchObject({ verdict: 'valid', varied: [{ title: 'calibration (real)' }] });
    expect(Object.keys(calibration)).toEqual(['startMs', 'restartMs', 'electionMs', 'answerMs', 'followersRefuse']);
    expect(calibration.electionMs).toBeGreaterThan(1500);
    expect(first.stored[0]?.recoveryMs).toBeGreaterThan(17_000 + 4 * (calibration.electionMs ?? 0) - 1);
    expect(record.command).toContain(`--calibration ${calibrationText(calibration)}`);

    const asked: RunOptions[] = [];
    const pool = imaginaryPool(1, (_, { options }) => {
      asked.push(options);
      return 'valid';
    });
    const { environment } = await environmentWith({ pool });
    const again = await certify({ ...SERVERS, systemOptions: { electionTimeoutMs: '2s' }, calibration }, environment);
    expect(again.record.varied).toBeUndefined();
    // Imagined runs lack some faults, so the campaign adds runs after these.
    const planned = await Promise.all(asked.map((options) => planRun(options, environment.catalogue)));
    expect(planned.slice(0, first.stored.length).map(({ options }) => options)).toEqual(first.stored);
  });

  it('keeps its figures when it is resumed, and a given figure outranks the measured one', async () => {
    const stop = new AbortController();
    const { environment } = await environmentWith({ onCounted: () => stop.abort() });
    const stopped = await certify(
      { ...SERVERS, calibration: { restartMs: 31_000 } },
      { ...environment, signal: stop.signal },
    );
    expect(stopped.record).toMatchObject({
      finished: false,
      calibration: { restartMs: 31_000, electionMs: expect.any(Number) },
    });
    const { record } = await resumeCampaign(stopped.record.id, environment);
    const { calibration, command } = stopped.record;
    expect(record).toMatchObject({ verdict: 'valid', calibration, command, varied: { length: 1 } });
    expect(record.leftOut[0]).toContain('restarts are slow');
  });

  it('merges from shards that have measured different figures', async () => {
    const folders: string[] = [];
    const electionsMs = new Set<number | undefined>();
    for (const index of [1, 2]) {
      const real = unreliable(() => false);
      const start: Backend['start'] = (options) =>
        real.start({ ...options, random: options.random.fork(`machine ${index}`) });
      const { environment } = await environmentWith({ shard: { index, of: 2 } }, { ...real, start });
      const { folder, record } = await certify(SERVERS, environment);
      folders.push(dirname(folder));
      electionsMs.add(record.calibration?.electionMs);
    }
    expect(electionsMs.size).toBe(2);
    const { record } = await mergeShards(folders, (await smallEnvironment()).store);
    expect(record).toMatchObject({ verdict: 'valid', progress: { done: 4, of: 4 } });
  });

  it('makes no other run if the server does not start, and measures when it is resumed', async () => {
    const real = unreliable(() => false);
    const limitsMs: (number | undefined)[] = [];
    const start: Backend['start'] = (options) =>
      limitsMs.push(options.startTimeoutMs) === 1 ? Promise.reject(new Error('no image')) : real.start(options);
    const { environment } = await environmentWith({}, { ...real, start });
    const { record } = await certify(SERVERS, environment);
    expect(record).toMatchObject({
      verdict: 'unknown',
      finished: false,
      runs: [{ headline: expect.stringContaining('no image') }],
    });
    expect((await resumeCampaign(record.id, environment)).record.verdict).toBe('valid');
    expect(limitsMs.slice(0, 3)).toEqual([180_000, 180_000, 60_000]);
  });

  it('lets every kind of fault meet every other on one node: at the same time, or one right after the other', async () => {
    const catalogue = { ...all, backends: new Map([['real', unreliable(() => false)]]) };
    const { steps, faults } = await planCampaign(
      { ...SERVERS, onlyWorkload: { name: 'register', options: {} } },
      catalogue,
    );
    const meetings = steps.find(({ title }) => title.includes('meets'))?.paced?.optionsFor({ electionMs: 700 });
    const events: RunEvent[] = [];
    const { verdict } = await executeRun(meetings as RunOptions, {
      catalogue,
      signal: new AbortController().signal,
      onProgress: () => {},
      onEvent: (event) => events.push(event),
    });
    const spans = spansOf(events);
    const meet = (one: FaultSpan, other: FaultSpan) =>
      one.beganUs < other.untilUs + 50_000 &&
      other.beganUs < one.untilUs + 50_000 &&
      new Set([...one.nodes, ...other.nodes]).size <= 1;
    const met = new Set(
      spans.flatMap((one) => spans.filter((other) => meet(one, other)).map(({ kind }) => `${one.kind} ${kind}`)),
    );
    const kinds = faults[0]?.kinds ?? [];
    // Leave out cuts and slow disks here: the standard scenarios combine them with the faults that take a node down.
    const others = kinds.filter((kind) => kind !== 'cut' && kind !== 'disk-slow');
    expect(others.length).toBeGreaterThan(11);
    expect(others.flatMap((one) => others.map((other) => `${one} ${other}`)).filter((pair) => !met.has(pair))).toEqual(
      [],
    );
    const hitsLeader = spans
      .filter(({ kind }) => hasTrait(kind, 'takes-away'))
      .map(({ nodes: [node], beganUs }) => {
        const latest = events.findLast(
          (each) => each.kind === 'status' && each.node === node && each.timeUs <= beganUs,
        );
        return latest?.kind === 'status' && latest.status.role === 'leader' ? 'L' : '-';
      });
    expect(hitsLeader.join('')).toMatch(/^(L-{0,3})+$/);
    expect(verdict).toBe('valid');

    const scenario = steps[1]?.options.nemeses
      .map(({ name, options }) => `${name}:${options.kind ?? options.target ?? ''}`)
      .join(' ');
    for (const first of [
      'pause:leader',
      'kill:leader',
      'power:leader',
      'disk:full',
      'disk:unreadable',
      'disk:bit-flip',
      'membership:',
    ]) {
      expect(scenario).toContain(`${first === 'pause:leader' ? '' : 'disk:slow '}${first} partition:`);
    }
    expect(scenario).toContain('partition: partition: partition: kill:one kill:majority power:all');
  });
});
