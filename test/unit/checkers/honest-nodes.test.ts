import { describe, expect, it } from 'vitest';
import { checkEvents } from '../../../src/checkers/common/check-events.js';
import { type EvidenceOptions, evidenceChecker } from '../../../src/checkers/evidence/evidence.js';
import { crashChecker } from '../../../src/checkers/nodes/crashes/crashes.js';
import { reportedStatusChecker } from '../../../src/checkers/nodes/status/reported-status.js';
import type { Checker, CheckResult } from '../../../src/core/contracts/checker.js';
import type { Tolerance } from '../../../src/core/contracts/tolerance.js';
import { traitsByName } from '../../../src/core/contracts/traits.js';
import type { NodeStatus, RunEvent } from '../../../src/core/history/events.js';
import type { LivenessEvent } from '../../../src/core/history/liveness-events.js';
import { Timeline } from '../../../src/core/history/timeline.js';
import type { Fault } from '../../../src/core/ports/faults.js';
import type { ProbeResult } from '../../../src/core/ports/probe.js';
import { KnownWeaknessHint } from '../../../src/run/checks/likely-cause.js';
import { createLivenessChecks } from '../../../src/run/checks/liveness-of.js';
import { SdkReports } from '../../../src/run/checks/sdk-reports.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import pbft from '../../../src/systems/pbft.js';
import { defineSystem } from '../../../src/systems/plugin/define-system.js';
import { untilFirstTraitor } from '../../../src/systems/plugin/until-first-traitor.js';
import register from '../../../workloads/register.js';
import { REGISTERS } from '../../support/short-adapters.js';
import { done, info, invoke, phase } from './events.js';

// Times are in seconds.
const TWIN: Fault = { kind: 'byzantine', nodes: ['n1'], behaviour: 'twin', against: ['n2'] };
const KILL: Fault = { kind: 'kill', nodes: ['n2'] };
const HIT = { hits: [{ timeUs: 0, text: 'n1 and n1′ differ' }] };

const turns = (atS: number, ...traitors: string[]): RunEvent => ({
  kind: 'note',
  timeUs: atS * 1e6,
  text: '',
  traitors,
});
const says = (atS: number, node: string, status: Partial<NodeStatus>): RunEvent => ({
  kind: 'status',
  timeUs: atS * 1e6,
  node,
  status: { up: true, ...status },
});

function fault(
  atS: number,
  act: 'inject' | 'heal',
  what: Fault,
  probe: Partial<ProbeResult> = {},
  nemesis: string = what.kind,
): RunEvent {
  const times = { timeUs: atS * 1e6, beganUs: atS * 1e6 };
  const id = what.kind.length + JSON.stringify(what).length;
  return {
    kind: 'fault',
    ...times,
    id,
    nemesis,
    phase: act,
    fault: what,
    probe: { confirmed: true, detail: '', ...probe },
  };
}

const betrays = (atS: number) => [turns(atS, 'n1'), fault(atS, 'inject', TWIN)];
const each = (fromS: number, toS: number, make: (atMs: number) => RunEvent[]) =>
  Array.from({ length: (toS - fromS) * 2 }, (_, step) => make(1000 * fromS + 500 * step)).flat();
const served = (fromS: number, toS: number) => each(fromS, toS, (atMs) => done(atMs, atMs + 10, 1, 'write'));
const unserved = (fromS: number, toS: number) =>
  each(fromS, toS, (atMs) => [invoke(atMs, 1, 'write'), info(atMs + 490, 1, 'write')]);

/** Four servers that promise elections of 1 s, and have 10 s to recover. */
async function judged(
  events: RunEvent[],
  { byzantine = { traitors: 1 } as Tolerance, later = [] as LivenessEvent[] } = {},
) {
  const node = { program: 'server', clientPort: 80 };
  const status = async () => ({ up: true });
  const system = defineSystem({
    name: 'bft',
    offers: ['read'],
    client: REGISTERS.client,
    node,
    status,
    promises: { byzantine, electionMs: 1000 },
  });
  const options = runOptions({
    system: 'bft',
    nodes: 4,
    operationTimeoutMs: 1000,
    recoveryMs: 10_000,
    timeLimitMs: 1000,
  });
  const run = { system, systemOptions: {}, workload: register, options, traits: traitsByName('sim') };
  const { liveness, checkers } = createLivenessChecks(run, false);
  const honest = new Timeline();
  function* admitted() {
    for (const event of events
      .toSorted((left, right) => left.timeUs - right.timeUs)
      .filter((event) => admits(honest, event))) {
      liveness.observe(event);
      yield event;
    }
  }
  const checks = await checkEvents([admitted()], checkers, 1000);
  for (const event of later) liveness.observeLater(event);
  return Object.fromEntries(liveness.conclude(checks).map((check) => [check.checker, check]));
}

const markOf = (check: CheckResult | undefined) => check?.anomalies[0]?.kind ?? check?.caveat ?? check?.verdict;

describe('the status of a node', () => {
  const falls = [5, 5, 1, 1].map((term, index) => says(2 + index, 'n1', { term }));
  const markAfter = async (events: RunEvent[], durable = false) =>
    markOf((await judged(events, { byzantine: { traitors: 1, durable } }))['reported-status']);

  it('proves nothing once its twin begins, even if the fault is recorded much later or never', async () => {
    expect(await markAfter([turns(3.5, 'n1'), ...falls])).toBe('valid');
  });

  it('counts until then', async () => {
    const summary = (await judged([...falls.slice(0, 2), ...betrays(9)]))['reported-status']?.summary;
    expect(summary).toContain('n1 was checked only until it became a traitor.');
    expect(await markAfter([...falls, ...betrays(9)])).toBe('term-fell');
  });

  it('may show a lower term and a shorter log after a restart, unless the system is durable', async () => {
    const reports = (atS: number, term: number, index: number) =>
      says(atS, 'n2', { term, leader: 'n1', commitIndex: index, lastIndex: index });
    const restart = [fault(4, 'inject', KILL), fault(5, 'heal', KILL)];
    const events = [reports(1, 5, 9), reports(3, 5, 9), ...restart, reports(6, 0, 1), reports(7, 0, 1)];
    expect(await markAfter(events)).toBe('valid');
    expect(await markAfter(events, true)).toBe('term-fell');
    expect(await markAfter(events.filter((event) => !restart.includes(event)))).toMatch(/fell/);
  });

  it('shows that honest nodes differ, although they have stopped at different indexes', async () => {
    const stops = (node: string, ...digests: string[]) => {
      const applied = digests.map((digest, index) => ({ index: index + 1, digest }));
      return [says(2, node, { applied }), says(3, node, { applied })];
    };
    const others = [...betrays(1), ...stops('n1', 'x', 'y'), ...stops('n2', 'a', 'b'), ...stops('n4', 'a')];
    expect(await markAfter([...others, ...stops('n3', 'a', 'b', 'c')])).toBe('valid');
    expect(await markAfter([...others, ...stops('n3', 'a', 'B', 'C')])).toBe('replicas-differ');
  });
});

describe('while a traitor stays', () => {
  const outage = async (lengthS: number, ...faults: RunEvent[]) => {
    const load = [phase(0, 'load'), ...served(0, 5), ...unserved(5, 5 + lengthS), ...served(5 + lengthS, 40)];
    return markOf((await judged([...load, ...faults, phase(40_000, 'heal')]))['steady-service']);
  };

  it('the honest nodes must serve, but have more time', async () => {
    expect(await outage(10)).toBe('outage');
    expect(await outage(10, ...betrays(3))).toBe('valid');
    expect(await outage(25, ...betrays(3))).toBe('outage');
  });

  it('they need not serve beyond the promise', async () => {
    const restart = [fault(1, 'inject', KILL), fault(2, 'heal', KILL)];
    const second = [turns(3, 'n3'), fault(3, 'inject', { ...TWIN, nodes: ['n3'] })];
    for (const more of [[fault(3, 'inject', KILL)], restart, second])
      expect(await outage(25, ...betrays(3), ...more)).toBe('not-judged');
  });

  const recovery = async (lengthS: number, ...faults: RunEvent[]) => {
    const load = [phase(0, 'load'), ...served(0, 2), phase(2000, 'heal'), phase(2000, 'recovery')];
    const rest = [...unserved(2, 2 + lengthS), ...served(2 + lengthS, 40), phase(40_000, 'final')];
    return (await judged([...load, ...faults, ...rest])).availability;
  };

  it('the cluster must recover, in twice the time', async () => {
    expect(markOf(await recovery(15))).toBe('not-recovered');
    expect(markOf(await recovery(15, ...betrays(1)))).toBe('valid');
    expect((await recovery(25, ...betrays(1)))?.summary).toMatch(
      /within 20(\.0+)? s after all faults except the traitors were healed/,
    );
  });

  it('an honest node may stay behind, but not once the twin has ended', async () => {
    const reports = (atS: number) =>
      ['n2', 'n3', 'n4'].map((node) => says(atS, node, { commitIndex: node === 'n2' ? 1 : 9 }));
    const events = [...betrays(1), ...reports(2), phase(4000, 'final'), ...reports(60)];
    expect(markOf((await judged(events))['catch-up'])).toBe('not-judged');
    expect(markOf((await judged([...events, fault(3, 'heal', TWIN)]))['catch-up'])).toBe('left-behind');
  });
});

describe('at rest', () => {
  const atRest = async (status: Partial<NodeStatus>) => {
    const history = [
      phase(0, 'load'),
      says(0, 'n1', { role: 'leader', term: 1 }),
      ...betrays(1),
      fault(2, 'heal', TWIN),
    ];
    const honest = { up: true, term: 1, ...status };
    const changed = { n1: { up: false }, n2: honest, n3: honest, n4: honest };
    const polls = Array.from(
      { length: 20 },
      (_, index) => ({ kind: 'statuses', timeUs: (5 + index) * 1e6, changed }) as const,
    );
    const later: LivenessEvent[] = [{ kind: 'rest', timeUs: 4e6 }, ...polls, { kind: 'rested', timeUs: 30e6 }];
    return (await judged(history, { later }))['at-rest'];
  };

  it('a traitor need not answer, and may be the leader that the honest nodes name', async () => {
    expect((await atRest({ role: 'follower', leader: 'n1' }))?.summary).toContain(
      'all 3 honest nodes were up, and n1 stayed the leader',
    );
    expect(await atRest({ role: 'follower' })).toMatchObject({
      verdict: 'valid',
      caveat: 'not-judged',
      summary: expect.stringContaining('Single requests were not tested'),
    });
    expect(markOf(await atRest({ role: 'candidate' }))).toBe('no-leader');
  });

  it.each([
    [{ n4: 2 }, 'n1 stayed the leader (n4 waited for a later term', 'not-judged'],
    [{ n4: 1 }, 'n4 did not follow the leader n1', 'warning'],
    [{ n3: 2, n4: 2 }, 'n3 and n4 did not follow the leader n1', 'warning'],
  ])('only up to f nodes may wait alone, and only for a later term: %j', async (waiting, said, caveat) => {
    const follower = { up: true, role: 'follower', leader: 'n1', term: 1 } as const;
    const changed: Record<string, NodeStatus> = { n1: { ...follower, role: 'leader' }, n2: follower, n3: follower };
    for (const [node, term] of Object.entries(waiting)) changed[node] = { up: true, role: 'candidate', term };
    const polls = Array.from(
      { length: 20 },
      (_, index) => ({ kind: 'statuses', timeUs: (5 + index) * 1e6, changed }) as const,
    );
    const later: LivenessEvent[] = [{ kind: 'rest', timeUs: 4e6 }, ...polls, { kind: 'rested', timeUs: 30e6 }];
    const joined = ['n2', 'n3', 'n4'].map((node) => says(1, node, follower));
    const history = [phase(0, 'load'), says(0, 'n1', { role: 'leader', term: 1 }), ...joined];
    expect((await judged(history, { later }))['at-rest']).toMatchObject({
      caveat,
      summary: expect.stringContaining(said),
    });
  });
});

describe('a traitor', () => {
  const resultOf = async (checker: Checker, events: RunEvent[]) => (await checkEvents([events], [checker], 1000))[0];

  it('may crash before its fault is recorded, but not before that begins', async () => {
    const crash = (atS: number): RunEvent => ({ kind: 'crash', timeUs: atS * 1e6, node: 'n1', cause: 'exit', log: [] });
    const late = { ...fault(5, 'inject', TWIN), beganUs: 3e6 };
    expect((await resultOf(crashChecker(), [crash(4), late]))?.verdict).toBe('valid');
    expect((await resultOf(crashChecker(), [crash(2), late]))?.verdict).toBe('invalid');
  });

  it('may break its assertions', () => {
    const honest = new Timeline();
    admits(honest, turns(1, 'n1'));
    const after = (atS: number, node: string) => {
      const reports: SdkReports = new SdkReports(
        (event) => reports.checker.observe(event),
        (machine, atUs) => honest.isCopied(machine, atUs),
      );
      reports.receive(atS * 1e6, node, {
        kind: 'assertion',
        evaluation: { type: 'Always', message: 'one vote', outcome: 'false' },
      });
      return reports.checks()[0];
    };
    expect(after(2, 'n1')).toMatchObject({
      verdict: 'valid',
      summary: expect.stringContaining('failed on a traitor, so they are not counted'),
    });
    expect([after(0, 'n1')?.verdict, after(2, 'n2')?.verdict]).toEqual(['invalid', 'invalid']);
  });

  it('ends the check of written steps, which says so', async () => {
    // Any checker will do in place of a specification.
    const steps = () => untilFirstTraitor(reportedStatusChecker());
    const falls = [5, 5, 1, 1].map((term, index) => says(2 + index, 'n2', { term }));
    expect(await resultOf(steps(), [turns(3.5, 'n1'), ...falls])).toMatchObject({ caveat: 'not-judged' });
    expect(await resultOf(steps(), [turns(9, 'n1'), ...falls])).toMatchObject({ verdict: 'invalid' });
  });

  it('explains that there are few steps, but no unknown verdict on those before it', async () => {
    const doubtful = { checker: 'steps', verdict: 'unknown', summary: '', anomalies: [], facts: {} } as const;
    const steps = () => untilFirstTraitor({ name: 'steps', reads: 'trace', observe() {}, conclude: () => doubtful });
    expect(markOf(await resultOf(steps(), [turns(0, 'n1'), ...served(1, 2)]))).toBe('not-judged');
    expect(markOf(await resultOf(steps(), [...served(1, 2), turns(3, 'n1')]))).toBe('unknown');
  });

  it('is named if it has answered an operation of a violation', () => {
    const causeIf = (node: string, turnsS: number) => {
      const options = runOptions({ system: 'pbft', nodes: 4 });
      const cause = new KnownWeaknessHint({ system: pbft, systemOptions: pbft.options.parse({}), options });
      const read = done(2000, 2010, 1, 'read').map((event) => ({ ...event, node }));
      for (const event of [turns(turnsS, 'n1'), ...read].sort((left, right) => left.timeUs - right.timeUs))
        cause.observe(event);
      const operations = [{ process: 1, invokeUs: 2e6 }];
      const anomalies = [{ kind: 'stale-read', title: '', story: [], operations, fromUs: 2e6, toUs: 3e6 }];
      return cause.addTo([{ checker: 'linearizability', verdict: 'invalid', summary: '', anomalies, facts: {} }])[0]
        ?.facts.likelyCause;
    };
    expect(causeIf('n1', 1)).toContain('The traitor n1 answered');
    expect([causeIf('n2', 1), causeIf('n1', 5)]).toEqual([undefined, undefined]);
  });
});

describe('the evidence about traitors', () => {
  const round = (atS: number, what: Fault, probe: Partial<ProbeResult> = {}, nemesis?: string) => [
    fault(atS, 'inject', what, {}, nemesis),
    ...served(atS, atS + 6),
    fault(atS + 6, 'heal', what, probe, nemesis),
  ];
  async function evidenceOf(
    events: RunEvent[],
    nemeses: EvidenceOptions['nemeses'] = [{ name: 'byzantine', kinds: ['byzantine'] }],
  ) {
    const checker = evidenceChecker({ nemeses, nodes: 4, expectLeaderChange: false });
    return (await checkEvents([[phase(0, 'load'), turns(0, 'n1'), ...events]], [checker], 1000))[0];
  }
  const idle = round(1, TWIN, { hits: [] });
  const inEpisodes = ['byzantine', 'kill'].map((name) => ({ name, kinds: [], isOptional: true }));

  it('needs one round in which the twins differed', async () => {
    expect(markOf(await evidenceOf([...idle, ...round(8, TWIN, HIT)]))).toBe('valid');
    expect(await evidenceOf(idle)).toMatchObject({
      verdict: 'unknown',
      reason: 'thin-evidence',
      summary:
        'Inconclusive: there is no evidence about traitors: the twins (two copies of a traitor) were not seen to send different messages to different nodes.',
    });
    expect((await evidenceOf(round(1, { ...TWIN, behaviour: 'amnesia' }, { hits: [] })))?.summary).toContain(
      'amnesia erased nothing',
    );
  });

  it('comes neither from a cut beside the twins, nor from a twin that stays', async () => {
    const cut = round(8, { kind: 'cut', links: [{ from: 'n2', to: 'n3' }] }, {}, 'byzantine');
    expect(markOf(await evidenceOf([...idle, ...cut]))).toBe('unknown');
    expect(markOf(await evidenceOf([...idle, fault(8, 'inject', TWIN), ...served(8, 20)]))).toBe('unknown');
  });

  it('is missed with a warning if other episodes give evidence', async () => {
    expect(markOf(await evidenceOf(idle, inEpisodes))).toBe('unknown');
    const result = await evidenceOf([...idle, ...round(8, KILL)], inEpisodes);
    expect(result).toMatchObject({ caveat: 'warning', summary: expect.stringContaining('No evidence about traitors') });
  });

  it('does not need a traitor to come back from a restart', async () => {
    const lost = (node: string) =>
      evidenceOf([...round(1, TWIN, HIT), ...round(8, { ...KILL, nodes: [node] }, { confirmed: false })]);
    expect([markOf(await lost('n1')), (await lost('n2'))?.reason]).toEqual(['warning', 'node-not-back']);
  });
});

function admits(timeline: Timeline, event: RunEvent): boolean {
  timeline.observe(event);
  return !timeline.isHearsay(event);
}
