import { describe, expect, it } from 'vitest';
import { lostElements } from '../../../../src/checkers/history/guarantees/lost-elements.js';
import type { Anomaly, CheckResult } from '../../../../src/core/contracts/checker.js';
import type { NodeStatus, RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';
import { Storyteller } from '../../../../src/results/story/storyteller.js';
import { verdictSentences } from '../../../../src/results/verdict/findings.js';
import { STATUS_ONLY_NOTE } from '../../../../src/results/verdict/status-alone.js';
import { AnomalyAnnotator } from '../../../../src/run/checks/anomaly-annotator.js';
import { UnservingNodes } from '../../../../src/run/checks/unserving-nodes.js';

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
    const [checker, circumstances] = [lostElements(), new AnomalyAnnotator()];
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
    expect(
      verdictSentences({ verdict: 'invalid', checks: circumstances.addTo([checker.conclude(0) as CheckResult]) }),
    ).toEqual([
      '1 acknowledged element of n1 was lost.',
      'The answer came from n2; n1 answered the other operation.',
      'No fault was active. Ended before: cut n1 → n2 (1.000 s to 10.000 s).',
    ]);
  });

  it('name the node of the wrong answer if that was not the last, and the fault before it', () => {
    const circumstances = new AnomalyAnnotator();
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
    expect(
      verdictSentences({ verdict: 'invalid', checks: circumstances.addTo([invalid('', [anomaly])]) }).slice(1),
    ).toEqual([
      'The answer came from n1; n2 answered the other operation.',
      'No fault was active. Ended before: kill n3 (0.000 s to 0.500 s).',
    ]);
  });
});

function status(
  atS: number,
  node: string,
  role: NonNullable<NodeStatus['role']>,
  term: number,
  commitIndex: number,
): RunEvent {
  return { kind: 'status', timeUs: atS * SECOND, node, status: { up: true, role, term, commitIndex } };
}

function lastStep(checks: CheckResult[]): string | undefined {
  const [{ checker, anomalies }] = checks as [CheckResult];
  return new Storyteller({ checker, rule: anomalies[0]?.kind ?? '' }).tell(checks)?.at(-1);
}

describe('the last step of a story', () => {
  it.each([
    [
      6,
      'commit index 6 as leader in term 4 (at 2.000 s); n2 had reported commit index 9 as leader in term 3 (at 1.000 s).',
    ],
    [9, 'commit index 9 as leader in term 4 (at 2.000 s).'],
  ])('tells that the node with the wrong answer stood at commit index %d', (commitIndex, told) => {
    const circumstances = new AnomalyAnnotator();
    const before = [status(1, 'n2', 'leader', 3, 9), status(2, 'n3', 'leader', 4, commitIndex)];
    for (const event of [...before, ...operation(3, 'n3', 'read', 1), status(4, 'n3', 'leader', 4, 18)])
      circumstances.observe(event);
    const operations = [{ process: 0, invokeUs: 3 * SECOND }];
    const anomaly = { kind: 'stale-read', title: 'a read was stale', story: [], operations, toUs: 3_001_000 };
    expect(lastStep(circumstances.addTo([invalid('', [anomaly])]))).toBe(
      `3.001 s: a read was stale. n3 last reported ${told}`,
    );
  });

  it('keeps what the checker has heard from the nodes', () => {
    const circumstances = { reports: 'It refused.' };
    const anomaly = { kind: 'change-stuck', title: 'it hung', story: [], operations: [], toUs: SECOND, circumstances };
    expect(lastStep(new AnomalyAnnotator().addTo([invalid('', [anomaly])]))).toBe('1.000 s: it hung. It refused.');
  });
});

describe('a node that was left behind', () => {
  const log = (...texts: (readonly [text: string, times: number, untilS?: number])[]) => ({
    isCutOff: false,
    lines: texts.flatMap(([text, times, untilS = 90]) =>
      Array.from({ length: times }, (_, at) => ({ text, timeUs: (untilS - (times - at) / 10) * SECOND })),
    ),
  });
  const reports =
    'n1 last reported commit index 125 as candidate in term 136 (at 99.000 s); n3 had reported commit index 168 as leader in term 12 (at 99.000 s).';

  function judged(logs: Record<string, ReturnType<typeof log>>): CheckResult[] {
    const [circumstances, unserving] = [new AnomalyAnnotator(), new UnservingNodes()];
    const events = [
      ...operation(0, 'n3', 'write', 1),
      ...[1, 2, 3].flatMap((atS) => operation(atS, 'n2', 'write', 1, 'fail')),
      status(99, 'n1', 'candidate', 136, 125),
      status(99, 'n2', 'follower', 12, 168),
      status(99, 'n3', 'leader', 12, 168),
    ];
    for (const event of events) for (const each of [circumstances, unserving]) each.observe(event);
    const anomaly = { kind: 'left-behind', title: 'n1 stayed', story: [], operations: [], nodes: ['n1'] };
    const stuck = invalid('n1 stayed behind n2 and n3.', [{ ...anomaly, fromUs: 100 * SECOND, toUs: 100 * SECOND }]);
    return unserving.addTo(circumstances.addTo([{ ...stuck, checker: 'catch-up' }]), new Map(Object.entries(logs)));
  }

  it('has its term told, and the errors that only concern it, in place of doubts about the adapter', () => {
    const checks = judged({
      n1: log(['[WARN] election timeout', 80], ['[ERROR] shutdown', 40], ['[INFO] ignoring old snapshot', 13]),
      n2: log(['[WARN] slow disk', 107], ['[ERROR] shutdown', 40]),
      n3: log(['[ERROR] no beat of n1', 38], ['[ERROR] no beat of n2', 32], ['[ERROR] no snapshot for n1', 13]),
    });
    const logs =
      'n1 keeps logging “ignoring old snapshot” (13 times) and “warn: election timeout” (80 times). n3 keeps logging “error: no snapshot for n1” (13 times).';
    expect(verdictSentences({ verdict: 'invalid', checks })).toEqual(['At 100.000 s, n1 stayed.', reports, logs]);
    expect(lastStep(checks)).toBe(`100.000 s: n1 stayed. ${reports} ${logs}`);
  });

  it('rests on the status alone if its errors ended early, or healthy nodes have them too', () => {
    const checks = judged({
      n1: log(['[ERROR] no route', 9, 10], ['[WARN] slow disk', 9]),
      n2: log(['[WARN] slow disk', 107]),
    });
    expect(verdictSentences({ verdict: 'invalid', checks }).slice(1)).toEqual([reports, STATUS_ONLY_NOTE]);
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
    return verdictSentences({ verdict: 'invalid', checks: unserving.addTo([invalid(summary, anomalies)], all) }).slice(
      1,
    );
  }

  it('has the line quoted that it repeats most, and its most frequent error', () => {
    expect(lead('n2 did not come back.', 'ok')).toEqual([
      'n2 served no client. The most frequent line in its log is “got request 8” (9 times); the most frequent error is “cannot reach peer in try 3” (4 times).',
    ]);
    expect(lead('The cluster stands still.', 'fail')[0]).toMatch(
      /^n1 served no client after 0\.001 s\. .*“all is well” \(50 times\)/,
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

describe('a fault is not said to be in force', () => {
  const kill: Fault = { kind: 'kill', nodes: ['n3'] };
  const reset: Fault = { kind: 'reset', links: [{ from: 'n1', to: 'n2' }], moment: 'send', nth: 1 };
  const hit = { probe: { ...probe, hits: [{ timeUs: 2 * SECOND, text: 'broken' }] } };

  it.each<[string, Fault, object[], RegExp]>([
    ['if it ended during the operation', kill, [fault(1, 'heal', 3, 4, kill)], /^No fault.* Ended before: kill/],
    ['while its heal is probed', kill, [fault(1, 'heal', 4, 6, kill)], /^Being healed: kill/],
    ['if its node crashes at the restart', kill, [{ kind: 'crash', node: 'n3', timeUs: 5 * SECOND }], /^Being healed/],
    ['after its only hit', reset, [{ ...fault(1, 'heal', 8, 9, reset), ...hit }], /^No fault.* to 2.000 s/],
    ['if it has nothing to undo', { kind: 'transfer-leadership', nodes: ['n1'] }, [], /^No fault/],
  ])('%s', (_, given, later, said) => {
    const circumstances = new AnomalyAnnotator();
    for (const event of [fault(1, 'inject', 0, 0.1, given), ...later]) circumstances.observe(event as RunEvent);
    const operations = [{ process: 0, invokeUs: SECOND }];
    const anomaly = { kind: 'any', title: '', story: [], operations, fromUs: SECOND, toUs: 5 * SECOND };
    expect(circumstances.addTo([invalid('', [anomaly])])[0]?.anomalies[0]?.circumstances?.faults).toMatch(said);
  });
});
