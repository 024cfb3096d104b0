import { expect, it, vi } from 'vitest';
import { Session } from '../../../src/cli/session.js';

it('the stack of a defect lacks the secrets that its messages quote', () => {
  const session = new Session(false);
  const note = vi.spyOn(session, 'note').mockImplementation(() => {});
  session.noteError(new Error('db --password made-up-1 failed', { cause: 'no pg://app:made-up-2@db' }));
  expect(note.mock.calls.join()).toMatch(/--password \*\*\* failed.*app:\*\*\*@db/s);
});
