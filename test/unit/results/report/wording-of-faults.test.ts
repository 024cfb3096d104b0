import { expect, it } from 'vitest';
import type { Anomaly } from '../../../../src/core/contracts/checker.js';
import { LEADER_WORDS } from '../../../../src/core/contracts/node-words.js';
import type { FaultEvent } from '../../../../src/core/history/events.js';
import type { DiskLoss } from '../../../../src/core/ports/disk-loss.js';
import type { PowerDamage } from '../../../../src/core/ports/faults.js';
import { html, withCodeSpans } from '../../../../src/results/report/page/markup.js';
import { NodeTracks } from '../../../../src/results/report/run-view/node-tracks.js';
import { faultEvents } from '../../../../src/results/story/fault-events.js';
import { GuestStory } from '../../../../src/results/story/guest-story.js';
import { joinByReason } from '../../../../src/results/words/describe-left-out.js';
import { AnomalyAnnotator } from '../../../../src/run/checks/anomaly-annotator.js';

function fault(phase: FaultEvent['phase'], kind: 'power' | 'pause', node: string, seconds: number): FaultEvent {
  const [id, probe] = [kind === 'power' ? 1 : 2, { confirmed: true, detail: '' }];
  return { kind: 'fault', id, nemesis: kind, phase, timeUs: seconds * 1e6, fault: { kind, nodes: [node] }, probe };
}

const anomaly: Anomaly = {
  kind: 'k',
  title: 'n1 ended: panic: no',
  story: [],
  operations: [],
  nodes: ['n1'],
  fromUs: 3e6,
};

const CUT: DiskLoss = {
  kind: 'bytes',
  path: '/wal',
  bytes: 8,
  from: 0,
  to: 8,
  hasGap: false,
  hasReplaced: false,
  isOnlyPosix: false,
};

it('a page shows words in backticks as code, but not in a quoted log or an attribute', () => {
  const page = html`<p title="${'`a`'}">${'Set `<b>`.'}</p><pre>${'`c`'}</pre>`;
  expect(withCodeSpans(page).text).toBe('<p title="`a`">Set <code>&lt;b&gt;</code>.</p><pre>`c`</pre>');
});

it('what is not tested for one reason takes one line', () => {
  expect(joinByReason(['kill (why (so))', 'a run', 'power (why (so))', 'cut (other)'])).toEqual([
    'kill and power (why (so))',
    'a run',
    'cut (other)',
  ]);
});

it('a leader is drawn as down from its power failure on, although no status request noticed it', () => {
  const tracks = new NodeTracks(['n1'], LEADER_WORDS);
  const leads = (timeUs: number) =>
    tracks.observe({ kind: 'status', timeUs, node: 'n1', status: { up: true, role: 'leader' } });
  leads(0);
  tracks.observe(fault('inject', 'power', 'n1', 1));
  leads(2e6);
  expect(tracks.views(3e6)[0]?.spans.map(({ state, fromUs }) => [state, fromUs])).toEqual([
    ['leader', 0],
    ['down', 1e6],
    ['leader', 2e6],
  ]);
});

it('an anomaly names the power failure just before it, and what that lost', () => {
  const circumstances = new AnomalyAnnotator();
  circumstances.observe(fault('inject', 'pause', 'n2', 0));
  circumstances.onDiskLoss(1e6, 'n1', [
    { kind: 'metadata', path: '/wal', step: 'create', ageUs: 1e6, isCommitted: false },
  ]);
  circumstances.observe(fault('inject', 'power', 'n1', 1));
  circumstances.observe(fault('heal', 'power', 'n1', 2));
  const [check] = circumstances.addTo([
    { checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies: [anomaly] },
  ]);
  expect(check?.anomalies[0]?.circumstances?.faults).toMatch(
    /^Active fault: pause n2 .*\. Ended before: power n1 \(1.000 s to 2.000 s\). .* n1 lost the creation of wal/,
  );
});

it('a fault that ended between the operations of an anomaly is not in force, and all disks of a power failure are named', () => {
  const circumstances = new AnomalyAnnotator();
  for (const node of ['n1', 'n2']) circumstances.onDiskLoss(1e6, node, [CUT]);
  circumstances.observe(fault('inject', 'power', 'n1', 1));
  circumstances.observe(fault('heal', 'power', 'n1', 2));
  circumstances.observe(fault('inject', 'pause', 'n2', 11));
  const operations = [0, 12e6].map((invokeUs) => ({ process: 0, invokeUs }));
  const anomalies = [{ ...anomaly, nodes: [], operations, fromUs: 0, toUs: 13e6 }];
  const [check] = circumstances.addTo([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }]);
  expect(check?.anomalies[0]?.circumstances?.faults).toBe(
    'Active fault: pause n2 (from 11.000 s). Ended before: power n1 (1.000 s to 2.000 s). In the power failure at 1.000 s, ' +
      'the disk of n1 lost the unsynced bytes 0 to 7 of wal (ext4, XFS and btrfs could lose them); the disk of n2 lost the unsynced bytes 0 to 7 of wal.',
  );
});

it('a story names only what a disk did lose, and says once which file systems could lose it', () => {
  const failure = (id: number, damage: PowerDamage[]): FaultEvent => ({
    ...fault('inject', 'power', 'n1', id),
    id,
    fault: { kind: 'power', nodes: ['n1'], damage },
  });
  const failures = [failure(1, ['unsynced']), failure(2, ['unsynced']), failure(3, ['unsynced', 'backlog'])];
  expect(faultEvents(failures).map(({ text }) => text)).toEqual([
    'n1 loses power',
    'n1 loses power',
    'n1 loses power (missed messages arrive right after the restart)',
  ]);
  const story = new GuestStory();
  for (const timeUs of [1, 2]) story.onDiskLoss(timeUs, 'n1', [CUT]);
  expect(story.tell(anomaly).map(({ text }) => text.includes('ext4'))).toEqual([true, false]);
});

it('a story quotes the message of a line of JSON, but neither base64 nor what a node logs as it starts', () => {
  const story = new GuestStory();
  const log = (timeUs: number, msg: string) =>
    story.onLogLine(timeUs, 'n1', JSON.stringify({ level: 'info', ts: 1, caller: 'a/b/c/d/e.go:1', msg, index: 3 }));
  log(1, 'starting');
  story.onEvent(fault('inject', 'pause', 'n2', 1));
  story.onSend(1e6, { from: 'n1', to: 'n2' }, { type: 'beat', term: 3, data: 'CAkQAxgBIAUoADAAQABKChII' });
  log(2e6, 'saved a snapshot');
  log(2e6, 'compacted');
  expect(story.tell(anomaly).map(({ text }) => text)).toEqual([
    'n1 sends beat (term 3) to n2',
    'n1 logs “saved a snapshot index=3”',
    'n1 logs “compacted index=3”',
  ]);
});

it('a story tells a message in words, and no log line that its last step quotes', () => {
  const story = new GuestStory();
  story.onSend(1, { from: 'n1', to: 'n2' }, { type: 'append', term: 3, entries: [{}, {}], msg_id: 7 });
  story.onLogLine(2, 'n1', 'panic: no');
  expect(story.tell(anomaly).map(({ text }) => text)).toEqual(['n1 sends append (term 3, entries: 2 items) to n2']);
});

it('an anomaly names the place of a hold, also one that ended long before it', () => {
  const circumstances = new AnomalyAnnotator();
  const at = { node: 'n1', function: 'main.save#lock2', entry: 1, sinceUs: 0 };
  const hold = { fault: { kind: 'pause', nodes: ['n1'], oneThread: true } } as const;
  circumstances.observe({ ...fault('inject', 'pause', 'n1', 0), ...hold, at });
  circumstances.observe({ ...fault('heal', 'pause', 'n1', 1), ...hold });
  circumstances.observe(fault('inject', 'power', 'n1', 2));
  const anomalies = [anomaly, { ...anomaly, fromUs: 500_000 }];
  const [check] = circumstances.addTo([{ checker: 'c', verdict: 'invalid', summary: '', facts: {}, anomalies }]);
  const told = 'pause one thread of n1 as n1 takes lock 2 in `main.save` (0.000 s to 1.000 s)';
  expect(check?.anomalies.map((each) => each.circumstances?.faults)).toEqual([
    `Active fault: power n1 (from 2.000 s). The last thread pause: ${told}.`,
    `Active fault: ${told}.`,
  ]);
});
