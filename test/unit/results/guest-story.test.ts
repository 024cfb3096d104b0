import { expect, it } from 'vitest';
import { factsOfRaft } from '../../../src/core/history/raft/facts.js';
import { GuestStory } from '../../../src/results/story/guest-story.js';
import { Storyteller } from '../../../src/results/story/storyteller.js';

const STACKS = {
  Go: `goroutine 7 [running]:
github.com/x/raft.(*Raft).apply(0x554e08, {0x0, 0x0})
\tgithub.com/x/raft/raft.go:1132 +0x88
created by github.com/x/raft.(*state).run in goroutine 1`,
  Python: `Traceback (most recent call last):
  File "/raft.py", line 3, in apply
    self.log[index]`,
  Java: '\tat org.x.Raft.apply(Raft.java:12)',
  JavaScript: '    at Raft.apply (/raft.js:3:9)',
};

it.each(Object.entries(STACKS))('a story shows what a node logged before its stack trace in %s', (_, stack) => {
  const story = new GuestStory();
  for (const line of [' INFO installed a snapshot', 'entry 65 is missing', ...stack.split('\n')])
    story.onLogLine(1000, 'n1', line);
  const events = story.tell({
    kind: 'panic',
    title: '',
    story: [],
    operations: [],
    nodes: ['n1'],
    fromUs: 1000,
    toUs: 1000,
  });
  expect(events.map(({ text }) => text)).toEqual(['n1 logs “installed a snapshot”', 'n1 logs “entry 65 is missing”']);
});

it('the story of a stuck cluster tells where a repetition began, and not how it ended', () => {
  const story = new GuestStory();
  const send = (timeUs: number, message: object) => story.onSend(timeUs, { from: 'n1', to: 'n2' }, message);
  for (const timeUs of [1, 2, 3]) send(timeUs, { type: 'heartbeat' });
  const probe = { confirmed: true, detail: '' };
  story.onEvent({
    kind: 'fault',
    phase: 'inject',
    id: 1,
    nemesis: '',
    timeUs: 5,
    fault: { kind: 'cut', links: [] },
    probe,
  });
  for (const timeUs of [6, 7, 8]) story.onLogLine(timeUs, 'n1', 'cannot reach n2');
  // More than the story keeps.
  for (let index = 10; index < 15_010; index++) {
    send(index, { type: 'heartbeat' });
    send(index, { type: 'refusal', index });
  }
  story.onLogLine(15_010, 'n1', 'timed out');
  const events = story.tell({ kind: 'stuck', title: '', story: [], operations: [], toUs: 20_000 }, true);
  expect(events).toEqual([
    { timeUs: 10, text: 'n1 sends refusal (index 10) to n2, the first of 15,000 times', topic: 'signs' },
  ]);
});

it("the story of a server's false claim has that message, and who had confirmed the entry", () => {
  const story = new GuestStory();
  const link = { from: 'n1', to: 'n2' };
  story.onSend(500, link, { type: 'bytes from 8', bytes: new Uint8Array([8]) });
  story.onPeerMessage(
    { id: 1, ...link, sentUs: 500, ...factsOfRaft({ type: 'RequestVote', term: 1, rpcNumber: 1 }) },
    'raft',
  );
  for (let commit = 1; commit <= 30; commit++)
    story.onPeerMessage(
      {
        id: 1,
        ...link,
        sentUs: 1000 * commit,
        ...factsOfRaft({ type: 'AppendEntries', term: 1, leaderCommit: commit }),
      },
      'raft',
    );
  const evidence = 'n1 had received acknowledgements for index 20 from n2.';
  const sentences = [evidence, 'According to the specification, n1 was expected to wait.'];
  const anomaly = { kind: 'r', title: 'n1 committed index 20', story: sentences, operations: [], nodes: ['n1'] };
  const anomalies = [{ ...anomaly, fromUs: 20_000, toUs: 20_000 }];
  const teller = new Storyteller({ checker: 'raft-messages', rule: 'r' });
  expect(
    teller.tell([{ checker: 'raft-messages', verdict: 'invalid', summary: '', facts: {}, anomalies }], story),
  ).toEqual([
    expect.stringMatching(/: n1 sends RequestVote \(term 1\) to n2\.$/),
    '0.001 s: n1 sends AppendEntries (term 1, leaderCommit 1) to n2.',
    '0.020 s: n1 sends AppendEntries (term 1, leaderCommit 20) to n2.',
    `0.020 s: n1 committed index 20. ${evidence}`,
  ]);
});

it('a story tells a message with facts by its type and epoch', () => {
  const story = new GuestStory();
  const link = { from: 'n1', to: 'n2' };
  const facts = { epoch: 7, proposed: { slot: 3, values: [5] } };
  story.onPeerMessage({ id: 1, ...link, sentUs: 1000, type: 'Accept', facts }, 'paxos');
  story.onPeerMessage({ id: 2, ...link, sentUs: 2000, type: 'Ping' }, 'paxos');
  const events = story.tell({
    kind: 'panic',
    title: '',
    story: [],
    operations: [],
    nodes: ['n1'],
    fromUs: 2000,
    toUs: 2000,
  });
  expect(events.map(({ text }) => text)).toEqual(['n1 sends Accept (epoch 7) to n2', 'n1 sends Ping to n2']);
});
