import { expect, it } from 'vitest';
import { isChosenStop } from '../../../../../../src/backends/sim/guests/hosting/chosen-stop.js';

const LOG = ['[ERROR] storage.raft.fsm: failed to store data: error="input/output error"'];

it('a later panic is a chosen stop only if its message was logged with the error of the disk', () => {
  const isChosen = (reason: string, log: string[]) => isChosenStop({ cause: 'exit', reason }, reason, 2000, log);
  expect(isChosen('panic: failed to store data', LOG)).toBe(true);
  expect(isChosen('panic: failed to store data', ['failed to store data'])).toBe(false);
  expect(isChosen('panic: the log has a hole', LOG)).toBe(false);
});
