import { describe, expect, it } from 'vitest';
import { milderVariantsOf, strengthOf } from '../../../src/campaign/shrink/milder-faults.js';
import { evidenceChecker } from '../../../src/checkers/evidence/evidence.js';
import { completeSystem, misplacedFields } from '../../../src/core/contracts/adapter/complete-system.js';
import type { System } from '../../../src/core/contracts/system.js';
import type { FaultEvent } from '../../../src/core/history/events.js';
import { nodesOf } from '../../../src/core/ports/faults.js';
import { scheduleSchema } from '../../../src/results/store/schedule.js';
import { faultEvents } from '../../../src/results/story/fault-events.js';
import { usualNemeses } from '../../../src/run/catalogue/catalogue.js';
import { raft, runWith } from './operators.setup.js';
import { CATALOGUE, played } from './played.js';

describe('a graceful stop', () => {
  const fault = { kind: 'kill', nodes: ['n1'], graceMs: 2000 } as const;

  it('rolls through all nodes, one at a time, and so does its stored schedule', async () => {
    const { faults, check, recorder, options } = await runWith(
      'kill:signal=term,rolling=true,duration=800ms,interval=1s,rounds=1',
    );
    expect(faults.map(({ phase }) => phase).join()).toBe('inject,heal,inject,heal,inject,heal');
    expect(new Set(faults.flatMap((event) => nodesOf(event.fault))).size).toBe(3);
    expect(check('evidence')?.facts).toMatchObject({ gracefulStops: 3, forcedStops: 0 });
    const scheduled = recorder.scheduled(options, { checker: 'crashes', rule: 'panic' });
    const { events } = await played({ ...scheduled, schedule: scheduleSchema.parse(scheduled.schedule) });
    expect(events.filter(({ kind }) => kind === 'fault')).toEqual(faults);
  });

  it('that needs SIGKILL is counted, and told in the story', () => {
    const probe = { confirmed: true, detail: '', forced: ['n1'] };
    const event: FaultEvent = {
      kind: 'fault',
      id: 1,
      nemesis: 'kill',
      phase: 'inject',
      beganUs: 0,
      timeUs: 2e6,
      fault,
      probe,
    };
    const checker = evidenceChecker({ nemeses: [], expectLeaderChange: false });
    checker.observe(event);
    expect(checker.conclude(1000)).toMatchObject({
      summary: expect.stringContaining('1 of 1 graceful stop needed SIGKILL'),
    });
    expect(faultEvents([event]).map(({ text }) => text)).toEqual([
      'n1 is told to shut down (SIGTERM)',
      'n1 is killed after the grace period of 2.00 s',
    ]);
  });

  it('is told with the signals that the nodes got', () => {
    const probe = { confirmed: true, detail: '', signals: { n1: 'SIGINT' } };
    const both = { ...fault, nodes: ['n1', 'n2'] };
    const event: FaultEvent = { kind: 'fault', id: 1, nemesis: 'kill', phase: 'inject', timeUs: 0, fault: both, probe };
    expect(faultEvents([event])[0]?.text).toContain('told to shut down (SIGINT, SIGTERM)');
  });

  it('shrinks to a plain kill', () => {
    const plain = { kind: 'kill', nodes: ['n1'] } as const;
    expect(milderVariantsOf(fault)).toEqual([plain]);
    expect(strengthOf(plain)).toBeLessThan(strengthOf(fault));
  });
});

describe('maintenance', () => {
  const declining: Partial<System> = {
    maintenanceActions: ['snapshot', 'compact'],
    runMaintenance: (_, __, action) => Promise.reject(new Error(`no ${action}`)),
  };
  const OFTEN = 'maintenance:interval=1s,duration=10ms';

  it('that every node declines makes a run unknown only if it has no other fault', async () => {
    const alone = await runWith(OFTEN, declining);
    expect(alone.check('evidence')?.verdict).toBe('unknown');
    expect(alone.faults.map(({ probe }) => probe.detail.slice(4))).toEqual(
      expect.arrayContaining(['no snapshot', 'no compact']),
    );
    const beside = await runWith(`${OFTEN},kill:target=leader,interval=1s`, declining);
    expect(beside.check('evidence')).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('Not tested: maintenance'),
    });
  });

  it('is refused without such an action', async () => {
    await expect(runWith('maintenance')).rejects.toThrow('names no `maintenanceActions`');
    await expect(runWith('maintenance:action=reload', declining)).rejects.toThrow('no maintenance action "reload"');
  });

  it('is refused, and the adapter gets a warning, if nothing carries out its actions', async () => {
    const flaw = 'needs the function `runMaintenance`';
    const system = completeSystem({ ...raft, maintenanceActions: ['vacuum'] });
    expect(misplacedFields(system)).toEqual([expect.stringContaining(flaw)]);
    await expect(runWith('maintenance', system)).rejects.toThrow(flaw);
  });

  it('needs its actions as a list', () => {
    const system = { ...raft, maintenanceActions: { vacuum: '/vacuum' } };
    expect(() => completeSystem(system)).toThrow('has an object as `maintenanceActions`');
  });

  it('is not among the nemeses whose evidence a certification needs', () => {
    const usual = usualNemeses(CATALOGUE).map(({ name }) => name);
    expect([...CATALOGUE.nemeses.keys()].filter((name) => !usual.includes(name))).toEqual([
      'maintenance',
      'raft-script',
    ]);
  });
});
