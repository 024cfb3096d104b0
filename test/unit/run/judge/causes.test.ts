import { describe, expect, it } from 'vitest';
import { lostElements } from '../../../../src/checkers/guarantees/lost-elements.js';
import type { Anomaly, CheckResult } from '../../../../src/core/contracts/checker.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { leadOf } from '../../../../src/results/verdict/findings.js';
import { Circumstances } from '../../../../src/run/judge/circumstances.js';
import { UnservingNodes } from '../../../../src/run/judge/unserving-nodes.js';

const SECOND = 1e6;
const probe = { confirmed: true, detail: '' };

function fault(id: number, phase: 'inject' | 'heal', beganS: number, probedS: number, what: Fault): RunEvent {
  return {
    kind: 'fault',
    id,
    nemesis: 'any',
    phase,
    fault: what,
    probe,
    beganUs: beganS * SECOND,
    timeUs: probedS * SECOND,
  };
}

function operation(
  atS: number,
  node: string,
  f: string,
  value: number | number[],
  kind: 'ok' | 'fail' = 'ok',
): RunEvent[] {
  const common = { process: 0, f, key: 's', value };
  return [
    { ...common, kind: 'invoke', timeUs: atS * SECOND },
    { ...common, kind, node, timeUs: atS * SECOND + 1000 },
  ];
}

const invalid = (summary: string, anomalies: Anomaly[] = []): CheckResult => ({
  checker: 'any',
  verdict: 'invalid',
  summary,
  anomalies,
  facts: {},
});

describe("the first lines of a run's verdict", () => {
  const kill: Fault = { kind: 'kill', nodes: ['n3'] };
  const cut: Fault = { kind: 'cut', links: [{ from: 'n1', to: 'n2' }] };

  it('name the nodes that answered, and a fault from its start, for a set that lost an element', () => {
    const [checker, circumstances] = [lostElements(), new Circumstances()];
    const events: RunEvent[] = [
      fault(1, 'inject', 0, 0.1, kill),
      fault(1, 'heal', 0.4, 0.5, kill),
      ...operation(2, 'n1', 'add', 7),
      fault(2, 'inject', 1, 8, cut),
      fault(2, 'heal', 9, 10, cut),
      { kind: 'phase', phase: 'final', timeUs: 11 * SECOND },
      ...operation(12, 'n2', 'read', []),
    ];
    for (const event of events) for (const each of [checker, circumstances]) each.observe(event);
    expect(leadOf({ verdict: 'invalid', checks: circumstances.addTo([checker.conclude(0) as CheckResult]) })).toEqual([
      '1 acknowledged element of n1 was lost.',
      'The answer came from n2; n1 answered the other operation.',
      'No fault was in force. Ended before: cut n1 → n2 (1.000 s to 10.000 s).',
    ]);
  });

  it('name the node of the wrong answer if that was not the last, and the fault before it', () => {
    const circumstances = new Circumstances();
    const events = [fault(1, 'inject', 0, 0.1, kill), fault(1, 'heal', 0.4, 0.5, kill)];
    for (const event of [...events, ...operation(1, 'n1', 'read', 1), ...operation(2, 'n2', 'write', 1)])
      circumstances.observe(event);
    const operations = [1, 2].map((atS) => ({ process: 0, invokeUs: atS * SECOND }));
    const anomaly = {
      kind: 'future-read',
      title: 'too early',
      story: [],
      operations,
      violating: 0,
      fromUs: SECOND,
      toUs: 3 * SECOND,
    };
    expect(leadOf({ verdict: 'invalid', checks: circumstances.addTo([invalid('', [anomaly])]) }).slice(1)).toEqual([
      'The answer came from n1; n2 answered the other operation.',
      'No fault was in force. Ended before: kill n3 (0.000 s to 0.500 s).',
    ]);
  });
});

describe('a node that serves nobody', () => {
  const repeated = (times: number, text: string) =>
    Array.from({ length: times }, (_, at) => ({ text: text.replace('#', `${at}`), timeUs: 5 * SECOND }));
  const logs = new Map([
    ['n1', { lines: repeated(50, 'all is well'), isCutOff: false }],
    ['n2', { lines: [...repeated(9, 'got request #'), ...repeated(4, 'cannot reach peer in try #')], isCutOff: false }],
  ]);

  function lead(summary: string, n1: 'ok' | 'fail', anomalies: Anomaly[] = [], all = logs): string[] {
    const unserving = new UnservingNodes();
    for (const event of operation(0, 'n1', 'write', 1)) unserving.observe(event);
    for (const atS of [1, 2, 3]) {
      for (const event of [...operation(atS, 'n1', 'write', 1, n1), ...operation(atS, 'n2', 'write', 1, 'fail')])
        unserving.observe(event);
    }
    return leadOf({ verdict: 'invalid', checks: unserving.addTo([invalid(summary, anomalies)], all) }).slice(1);
  }

  it('has the line quoted that it repeats most, and its most frequent error', () => {
    expect(lead('n2 did not come back.', 'ok')).toEqual([
      'n2 served nobody. The most frequent line in its log is “got request 8” (9 times); the most frequent error is “cannot reach peer in try 3” (4 times).',
    ]);
    expect(lead('The cluster stands still.', 'fail')[0]).toMatch(
      /^n1 served nobody after 0\.001 s\. .*“all is well” \(50 times\)/,
    );
  });

  it('has no line quoted after a wrong step, and none that was routine while it served', () => {
    const anomaly = { kind: 'VoteOnce', title: 'n2 voted twice', story: [], operations: [], fromUs: 0 };
    expect(lead('n2 voted twice.', 'fail', [anomaly])).toEqual([]);
    const early = repeated(3, 'all is well').map((line) => ({ ...line, timeUs: 0 }));
    const routine = new Map([['n1', { lines: [...early, ...repeated(50, 'all is well')], isCutOff: false }]]);
    expect(lead('The cluster stands still.', 'fail', [], routine)).toEqual([]);
  });

  it('is not blamed for what another node did wrong', () => {
    expect(lead('n1 lost a write.', 'ok')).toEqual([]);
  });
});
