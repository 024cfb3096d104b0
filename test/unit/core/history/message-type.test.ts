import { expect, it } from 'vitest';
import { messageType } from '../../../../src/core/history/message-type.js';

it('messages without a type differ by the names of their fields', () => {
  const messages = [{ type: 'Vote' }, { kind: 'ack' }, { term: 1, granted: true }, new Uint8Array(9), null];
  expect(messages.map(messageType)).toEqual(['Vote', 'ack', 'term+granted', 'message', 'message']);
});
