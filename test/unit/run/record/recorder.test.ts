import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { checkEvents } from '../../../../src/checkers/common/check-events.js';
import { raftCheckers } from '../../../../src/conformance/raft/checkers.js';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { RunFolder } from '../../../../src/results/store/results.js';
import { Recorder } from '../../../../src/run/record/recorder.js';
import { kill } from '../../checkers/events.js';
import { eventsOf, LEGAL } from '../../conformance/raft/judge-steps.js';
import { NODES } from '../../conformance/raft/trace.js';

it('writes events until it is closed, and drops those that a slow client delivers later', () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-recorder-'));
  try {
    const seen: RunEvent[] = [];
    const recorder = new Recorder({
      folder: new RunFolder(folder),
      hashed: true,
      checkers: [],
      observers: [{ observe: (event) => void seen.push(event) }],
    });
    recorder.record({ kind: 'note', timeUs: 1, text: 'in time' });
    recorder.recordTrace({ kind: 'trace', timeUs: 1, node: 'n1', name: 'UpdateTerm', term: 1 });
    const digest = recorder.digest();
    recorder.close();
    recorder.record({ kind: 'note', timeUs: 2, text: 'late' });
    recorder.recordTrace({ kind: 'trace', timeUs: 2, node: 'n1', name: 'UpdateTerm', term: 2 });
    expect(seen).toHaveLength(1);
    expect(readFileSync(join(folder, 'history.ndjson'), 'utf8')).toBe('{"kind":"note","timeUs":1,"text":"in time"}\n');
    expect(readFileSync(join(folder, 'trace.ndjson'), 'utf8').trim().split('\n')).toHaveLength(1);
    expect(digest).toMatch(/^[0-9a-f]{64}$/);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

it('hashes the lines of history and trace without their newlines and their text', () => {
  const recorder = new Recorder({ hashed: true, checkers: [], observers: [{ observe: () => {} }] });
  const entries = [{ term: 1, digest: 7607480990398562, command: 'left out' }];
  const expected = createHash('sha256');
  for (let timeUs = 0; timeUs < 2000; timeUs++) {
    recorder.record({ kind: 'note', timeUs, text: '920 µs' });
    recorder.record({ kind: 'fail', timeUs, process: 0, f: 'read', key: 'µ', error: 'no leader' });
    recorder.recordTrace({ kind: 'trace', timeUs, node: 'n1', name: 'Append', term: 1, from: 2, entries });
    expected.update(`{"kind":"fail","timeUs":${timeUs},"process":0,"f":"read","key":"µ"}`);
    expected.update(`{"kind":"trace","timeUs":${timeUs},"node":"n1","name":"Append","term":1,"from":2,`);
    expected.update('"entries":[{"term":1,"digest":7607480990398562}]}');
  }
  expect(recorder.digest()).toEqual(expected.digest('hex'));
});

it('tells the checkers of a trace of each fault, so that a cut follows it, also when the run is checked again', async () => {
  const checkers = () => raftCheckers({ nodes: NODES, inOrder: true }, { preVote: false, stickToLeader: true });
  const fault = kill(20, 1, 'inject');
  const trace = eventsOf(LEGAL, 1000);
  const events = [...trace.slice(0, 20), fault, ...trace.slice(20)];
  const live = checkers();
  const recorder = new Recorder({ hashed: false, checkers: live, observers: [{ observe: () => {} }] });
  for (const event of events) {
    if (event.kind === 'trace') recorder.recordTrace(event);
    else recorder.record(event);
  }
  const [, again] = await checkEvents([events], checkers(), 1000);
  const [, without] = await checkEvents([trace], checkers(), 1000);
  expect([await live[1].conclude(1000), again, without].map((result) => result?.facts.cuts)).toEqual([4, 4, 3]);
});
