import { expect, it } from 'vitest';
import { controlRequest, ELSEWHERE } from '../../../../src/consensus/multiraft/commands.js';
import { GroupMachine } from '../../../../src/consensus/multiraft/group-machine.js';
import { SLOTS, slotOf } from '../../../../src/consensus/multiraft/range-map.js';

const machineOf = (group: string, initial: { from: number; to: number }[], snapshot = '') =>
  new GroupMachine(
    {
      group,
      initial,
      options: { maxSessions: 100 },
      trace: () => {},
    },
    snapshot,
  );

const slot = slotOf('moving');
const move = { id: 2, from: slot, to: slot + 1, source: 'g1', target: 'g2' };
const increment = {
  operation: { f: 'generate', key: 'moving' },
  session: { client: 'c', serial: 1 },
};

it('a retry in the new group gets the outcome of the first attempt', () => {
  const source = machineOf('g1', [{ from: 0, to: SLOTS }]);
  const target = machineOf('g2', []);
  source.apply({ operation: { f: 'write', key: 'staying', value: 7 } });
  expect(source.apply(increment)).toEqual({ type: 'ok', value: 1 });
  source.apply(controlRequest({ type: 'release', move }));
  expect(source.apply(increment)).toBe(ELSEWHERE);
  expect(source.answerRead('moving')).toBe(ELSEWHERE);
  expect(source.answerRead('staying')).toEqual({ type: 'ok', value: 7 });
  expect(target.apply(increment)).toBe(ELSEWHERE);
  target.apply(controlRequest({ type: 'take', move, state: source.released?.state ?? '' }));
  expect(target.apply(increment)).toEqual({ type: 'ok', value: 1 });
  expect(target.answerRead('moving')).toEqual({ type: 'ok', value: 1 });
});

it('a repeated take does not bring back what clients have overwritten', () => {
  const source = machineOf('g1', [{ from: 0, to: SLOTS }]);
  const target = machineOf('g2', []);
  source.apply(controlRequest({ type: 'release', move }));
  const take = controlRequest({ type: 'take', move, state: source.released?.state ?? '' });
  target.apply(take);
  target.apply({ operation: { f: 'write', key: 'moving', value: 5 } });
  target.apply(take);
  expect(target.answerRead('moving')).toEqual({ type: 'ok', value: 5 });
});

it('a snapshot restores the ranges, the released one and the hash', () => {
  const source = machineOf('g1', [{ from: 0, to: SLOTS }]);
  source.apply(increment);
  source.apply(controlRequest({ type: 'release', move }));
  const restored = machineOf('g1', [], source.encode().data);
  expect(restored.hash).toBe(source.hash);
  expect(restored.released).toEqual(source.released);
  expect(restored.answerRead('moving')).toBe(ELSEWHERE);
  expect(restored.answerRead('staying')).toEqual({ type: 'ok', value: null });
});
