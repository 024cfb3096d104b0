import { expect, it } from 'vitest';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { AbsentNodes } from '../../../../src/checkers/liveness/rest/absent-nodes.js';
import { LatestStatuses } from '../../../../src/checkers/liveness/rest/statuses.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import type { Fault } from '../../../../src/core/ports/faults.js';

const NODES = ['n1', 'n2', 'n3'];
const up = (node: string): RunEvent => ({ kind: 'status', timeUs: 0, node, status: { up: true } });
const healed = (fault: Fault, id = 2): RunEvent[] =>
  (['inject', 'heal'] as const).map((phase) => ({
    kind: 'fault',
    timeUs: 0,
    id,
    nemesis: 'x',
    phase,
    fault,
    probe: { confirmed: true, detail: '' },
  }));

it.each<[string, boolean, RunEvent[]]>([
  ['nothing else', true, []],
  ['damage to its disk', false, healed({ kind: 'bit-flip', nodes: ['n3'] })],
  ['damage that it has got over', true, [...healed({ kind: 'bit-flip', nodes: ['n3'] }), up('n3')]],
  ['its removal', false, healed({ kind: 'remove-member', nodes: ['n3'], wipe: true })],
  ['damage that keeps a peer away', false, healed({ kind: 'disk-unreadable', nodes: ['n2'] })],
  ["a peer's pause that never ends", false, healed({ kind: 'pause', nodes: ['n2'] }).slice(0, 1)],
])('a killed node must come back after %s: %s', (_, mustReturn, before) => {
  const health = new HealthTracker();
  const absent = new AbsentNodes(health, { limitMs: 0, unsurvivable: [] });
  for (const event of [...NODES.map(up), ...before, ...healed({ kind: 'kill', nodes: ['n3'] }, 1)])
    for (const each of [health, absent]) each.observe(event);
  expect(absent.goal(new LatestStatuses(NODES), 0) !== undefined).toBe(mustReturn);
});
