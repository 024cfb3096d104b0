import { expect, it } from 'vitest';
import { tellsOfLostConnection } from '../../../src/backends/crashes/last-words.js';
import { crashChecker } from '../../../src/checkers/nodes/crashes/crashes.js';
import type { RunEvent } from '../../../src/core/history/events.js';
import { phase } from './events.js';
import { killed, status } from './nodes/status/reports.js';

const reason = 'BrokenPipeError: [Errno 32] Broken pipe';
const crash = { kind: 'crash', timeUs: 10e6, node: 'n1', cause: 'panic', reason, log: [], hasSurvived: true } as const;
const LOST: RunEvent = { kind: 'note', timeUs: crash.timeUs, text: '', excuse: 'lost-connection', crash };

it.each<[string, string, RunEvent[]]>([
  ['a kill of its peer', 'lost-connection', killed(3, 'n2')],
  ['a status that timed out', 'lost-connection', [status(9, 'n1', { up: false })]],
  ['a client that gave up', 'lost-connection', [{ kind: 'info', timeUs: 9e6, process: 0, f: 'write' }]],
  ['only a later fault', 'unrecorded', killed(20, 'n2')],
])('a thread that tells of a lost connection, in a run with %s, is marked as %s', async (_, mark, events) => {
  const checker = crashChecker();
  for (const event of [phase(0, 'load'), status(0, 'n1', {}), ...events, LOST]) checker.observe(event);
  const { marked, caveat } = await checker.conclude(1000);
  expect([marked?.[0]?.reason, caveat]).toEqual([mark, mark === 'unrecorded' ? 'warning' : undefined]);
});

it('an assertion that mentions a connection tells of no lost one', () => {
  expect(tellsOfLostConnection('java.lang.AssertionError', 'Caused by: java.net.SocketException')).toBe(false);
  expect(tellsOfLostConnection('AssertionError: two votes after a connection reset')).toBe(false);
});
