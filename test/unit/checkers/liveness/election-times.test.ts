import { describe, expect, it } from 'vitest';
import { ElectionTimes } from '../../../../src/checkers/liveness/election-times.js';
import { HealthTracker } from '../../../../src/checkers/liveness/health.js';
import { LEADER_WORDS } from '../../../../src/core/contracts/node-words.js';

const NODES = ['n1', 'n2', 'n3'];

/**
 * Kills the leader every 10 s for `downMs`. Each successor is elected after the time in `electionsMs`. The limit is
 * 1,050 ms.
 */
function timed(electionsMs: readonly number[], downMs = 5000, isCutOff = false): ElectionTimes {
  const health = new HealthTracker();
  const times = new ElectionTimes(health, 1e6, 0.15);
  const poll = (ms: number, nodes: readonly string[], term: number, leader?: string) => {
    for (const node of nodes) {
      const status = { up: true, term, role: node === leader ? 'leader' : 'follower' } as const;
      times.observeStatus({ kind: 'status', timeUs: 1000 * ms, node, status });
    }
  };
  poll(0, NODES, 0, 'n1');
  for (const [id, tookMs] of electionsMs.entries()) {
    const [former = '', next] = [NODES[id % 3], NODES[(id + 1) % 3]];
    const left = NODES.filter((node) => node !== former);
    const fromMs = 10_000 * (id + 1);
    const fault = (phase: 'inject' | 'heal', ms: number) => {
      const when = { timeUs: 1000 * ms, beganUs: 1000 * ms, probe: { confirmed: true, detail: '' } };
      const kill = { kind: 'kill', nodes: [former] } as const;
      const event = { kind: 'fault', ...when, id: id + 1, nemesis: 'kill', phase, fault: kill } as const;
      health.observe(event);
      times.observeFault(event, phase === 'inject' ? left : NODES);
    };
    fault('inject', fromMs);
    for (let ms = 250; ms <= 5000; ms += 250) {
      poll(fromMs + ms, left, id + 1, ms >= tookMs ? next : undefined);
      if (ms === downMs) fault('heal', fromMs + ms);
    }
  }
  if (!isCutOff) health.observe({ kind: 'phase', timeUs: 10e6 * (electionsMs.length + 1), phase: 'heal' });
  return times;
}

const every = (nth: number, all: number) => Array.from({ length: all }, (_, at) => (at % nth === 0 ? 1300 : 900));

describe('the times of elections', () => {
  it('are a violation if half of many are slow', () => {
    expect(timed(every(2, 80)).anomaly(LEADER_WORDS)?.title).toBe(
      '40 of 80 leader changes took longer than 1.05 s, the longest that the timeouts allow',
    );
  });

  it('count in a run that is cut off, except the last one, which an unrecorded fault may have delayed', () => {
    expect(timed(every(2, 81), 5000, true).anomaly(LEADER_WORDS)?.title).toMatch(/^40 of 80 /);
  });

  it('are none if split votes explain them, or if they are too few to tell', () => {
    expect(timed(every(5, 200)).anomaly(LEADER_WORDS)).toBeUndefined();
    expect(timed(every(1, 10)).anomaly(LEADER_WORDS)).toBeUndefined();
  });

  it('count an election as slow only if the nodes report that after the limit, and before the faults change', () => {
    expect(timed([1200, 1300]).facts()).toEqual({ elections: 2, slowElections: 1 });
    expect(timed([1300], 1000).facts()).toEqual({});
  });
});
