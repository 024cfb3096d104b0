import { expect, it } from 'vitest';
import { Lane, MessageGate } from '../../../../src/backends/sim/message-gate.js';
import type { SteeredLink } from '../../../../src/core/ports/faults.js';
import type { StepMessage } from '../../../../src/core/ports/message-patterns.js';

const LINK = { from: 'n1', to: 'n2' };
const VOTE = { kind: 'RequestVoteResponse', term: 1, granted: true } as const;
const HEARTBEAT = { kind: 'AppendEntries', term: 2 } as const;

function connection() {
  const seen: string[] = [];
  const wire = { note: () => {}, written: () => [], delivered: () => {} };
  const gate = new MessageGate({ nowUs: 0, at: (_, event) => event.happen() }, wire);
  const lane = new Lane(LINK, () => seen.push('reset'));
  const write = (...messages: StepMessage[]) =>
    gate.arrive(lane, messages, () => seen.push(messages[0]?.kind ?? 'other bytes'));
  const step = (rules: Partial<SteeredLink>) => gate.inject({ kind: 'cut', step: '', links: [{ ...LINK, ...rules }] });
  return { seen, write, step };
}

it('a held message delays those behind it, and is not lost with them', async () => {
  const { seen, write, step } = connection();
  const cut = step({ passes: [{ term: 2 }], holds: [{ kind: 'RequestVoteResponse' }], loses: true });
  write();
  write(VOTE);
  write(HEARTBEAT);
  write();
  expect(seen).toEqual(['other bytes']);
  await cut.undo();
  expect(seen).toEqual(['other bytes', 'RequestVoteResponse', 'AppendEntries', 'other bytes']);
});

it('a message is lost only with its connection, and so are those behind it', () => {
  const { seen, write, step } = connection();
  step({});
  write(VOTE);
  write(HEARTBEAT);
  step({ passes: [{ term: 2 }], loses: true });
  expect(seen).toEqual(['reset']);
});

it('nothing passes between two steps, nor does a write of which only a part may pass', async () => {
  const { seen, write, step } = connection();
  const first = step({});
  write(HEARTBEAT, VOTE);
  step({ passes: [{ term: 2 }] });
  await first.undo();
  expect(seen).toEqual([]);
});
