import { expect, it } from 'vitest';
import { generationToldBy, inGeneration } from '../../../../src/consensus/kv/generations.js';
import { REGISTER_CLIENT, registeredName, StateMachine } from '../../../../src/consensus/kv/state-machine.js';

const options = { maxSessions: 1 };

function register(machine: StateMachine): string {
  const outcome = machine.apply({ operation: REGISTER_CLIENT });
  return registeredName(outcome.type === 'ok' ? outcome.value : undefined);
}

it('no copy of a command runs after its registered session was dropped, also after a snapshot and further registrations', () => {
  const machine = StateMachine.empty(options);
  const first = { operation: { f: 'increment', key: 'x' }, session: { client: register(machine), serial: 2 } };
  expect(machine.apply(first)).toEqual({ type: 'ok' });
  const restored = StateMachine.decode(machine.encode().data, options);
  expect(register(restored)).not.toBe(first.session.client);
  expect(restored.apply(first)).toEqual({ type: 'info', error: 'session-expired' });
  expect(restored.read('x')).toBe(1);
});

it('no name opens a session twice, also after snapshots, and a client that is refused learns a name that does', () => {
  const few = { maxSessions: 3 };
  let machine = StateMachine.empty(few);
  const open = (client: string) =>
    machine.admit(client, 1) ??
    machine.apply({ operation: { f: 'increment', key: 'x' }, session: { client, serial: 1 } });
  const opened: string[] = [];
  for (let generation = 0, number = 0; opened.length < 20; number++) {
    const client = inGeneration(`c${number}`, generation);
    const told = generationToldBy(open(client));
    if (told === undefined) opened.push(client);
    else {
      expect(told).toBeGreaterThan(generation);
      generation = told;
    }
    const { data, hash } = machine.encode();
    machine = StateMachine.decode(data, few);
    expect(machine.hash).toBe(hash);
    for (const replayed of opened) open(replayed);
    expect(machine.read('x')).toBe(opened.length);
  }
  expect(machine.sessionCount).toBe(3);
  expect(open(inGeneration('early', 1000)).type).toBe('info');
});
