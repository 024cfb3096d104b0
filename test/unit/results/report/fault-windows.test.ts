import { describe, expect, it } from 'vitest';
import type { FaultEvent } from '../../../../src/core/history/events.js';
import { FaultWindows } from '../../../../src/results/report/run-view/fault-windows.js';

const kill = {
  kind: 'fault',
  nemesis: 'kill',
  phase: 'inject',
  fault: { kind: 'kill', nodes: ['n1'] },
  probe: { confirmed: true, detail: '' },
} as const;

describe("a fault's window", () => {
  it('begins with its injection, not after its probe, and counts what was acknowledged since', () => {
    const windows = new FaultWindows();
    const events: FaultEvent[] = [
      { ...kill, id: 2, timeUs: 50 },
      { ...kill, id: 1, beganUs: 10, timeUs: 70 },
    ];
    for (const timeUs of [5, 20, 30]) windows.acknowledge(timeUs);
    for (const event of events) windows.observe(event);
    windows.acknowledge(80);
    expect(windows.list(100, new Set())).toMatchObject([
      { id: 1, fromUs: 10, acknowledged: 3 },
      { id: 2, fromUs: 50, acknowledged: 1 },
    ]);
  });
});
