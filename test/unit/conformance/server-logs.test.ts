import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkServerLogs, SERVER_LOGS_CHECK } from '../../../src/conformance/server-logs.js';
import { TRUNCATED_LOGS_FACT } from '../../../src/core/contracts/raft-properties.js';
import type { LogStep } from '../../../src/core/contracts/server-logs.js';
import type { System } from '../../../src/core/contracts/system.js';
import { Timeline } from '../../../src/core/history/timeline.js';
import { AssayError } from '../../../src/core/kernel/errors.js';
import { recordedDataFiles, recordedLogs } from '../../../src/run/recordings/recorded-logs.js';
import etcd from '../../../src/systems/etcd.js';

const LOG = { lines: [{ text: 'n1 leads', timeUs: 5 }], isCutOff: false };

function check(logSteps: System['logSteps'] | undefined, logs = new Map([['n1', LOG]])) {
  const { logSteps: _, ...silent } = etcd;
  const system = logSteps ? { ...silent, logSteps } : silent;
  return checkServerLogs({ system, systemOptions: {}, nodes: ['n1'], logs });
}

describe('checkServerLogs', () => {
  it('checks nothing without an adapter that reads logs, and nothing without logs', () => {
    expect(check(undefined)).toBeUndefined();
    expect(check(() => ({ recorded: [], steps: [] }), new Map())).toBeUndefined();
  });

  it('names the system whose adapter throws', () => {
    const broken = () => {
      throw new Error('no such line');
    };
    expect(() => check(broken)).toThrow('system etcd threw in logSteps: no such line');
    expect(() => check(broken)).toThrow(AssayError);
  });

  it.each([
    ['kill', 'n1', false, 'invalid'],
    ['disk-full', 'n2', false, 'invalid'],
    ['disk-full', 'n1', false, 'valid'],
    ['kill', 'n1', true, 'valid'],
  ] as const)(
    'after %s on %s, with forgetsTerms %s, a leadership that n1 forgets is %s',
    (kind, node, forgetsTerms, verdict) => {
      const steps = [
        ['InitState', 0],
        ['BecomeLeader', 15],
        ['BecomeLeader', 16],
        ['InitState', 1],
      ].map(([name, term]) => ({ node: 'n1', line: 1, name, term }) as LogStep);
      const system = { ...etcd, logSteps: () => ({ recorded: ['starts'] as const, steps, forgetsTerms }) };
      const timeline = new Timeline();
      const probe = { confirmed: true, detail: '' };
      timeline.observe({
        kind: 'fault',
        timeUs: 1,
        id: 1,
        nemesis: '',
        phase: 'inject',
        fault: { kind, nodes: [node] },
        probe,
      });
      const logs = new Map([['n1', LOG]]);
      expect(checkServerLogs({ system, systemOptions: {}, nodes: ['n1'], logs, timeline })?.verdict).toBe(verdict);
    },
  );

  it('names the line of a malformed step', () => {
    const step = { node: 'n1', line: 1, name: 'BecomeLeader', term: -1 } as LogStep;
    expect(() => check(() => ({ recorded: [], steps: [step] }))).toThrow(/malformed step for line 1 of n1: term/);
  });
});

describe('recordedLogs', () => {
  it('reads the logs and data files of a run, and knows which logs lack their beginning', () => {
    const folder = mkdtempSync(join(tmpdir(), 'assay-logs-'));
    try {
      mkdirSync(join(folder, 'nodes'));
      writeFileSync(join(folder, 'nodes', 'n1.log'), 'one\n\nthree\n');
      writeFileSync(join(folder, 'nodes', 'n2.log'), 'one\n');
      const facts = { [TRUNCATED_LOGS_FACT]: 'n2' };
      const checked = { checker: SERVER_LOGS_CHECK, verdict: 'valid', summary: '', anomalies: [], facts } as const;
      const logs = recordedLogs(folder, { checks: [checked] }, ['n1', 'n2', 'n3']);
      expect([...logs]).toEqual([
        ['n1', { lines: [{ text: 'one' }, { text: '' }, { text: 'three' }], isCutOff: false }],
        ['n2', { lines: [{ text: 'one' }], isCutOff: true }],
      ]);
      expect(recordedLogs(folder, { checks: [] }, ['n1']).size).toBe(0);
      mkdirSync(join(folder, 'nodes', 'n1', 'data'), { recursive: true });
      for (const name of ['b', 'a']) writeFileSync(join(folder, 'nodes', 'n1', 'data', name), name);
      expect([...recordedDataFiles(folder, ['n1', 'n2'])]).toEqual([
        ['n1', ['a', 'b'].map((name) => ({ path: `/data/${name}`, bytes: Buffer.from(name) }))],
        ['n2', []],
      ]);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
