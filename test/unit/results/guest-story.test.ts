import { expect, it } from 'vitest';
import { GuestStory } from '../../../src/results/story/guest-story.js';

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
