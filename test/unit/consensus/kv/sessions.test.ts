import { expect, it } from 'vitest';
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
