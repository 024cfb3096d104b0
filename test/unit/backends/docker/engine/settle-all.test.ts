import { setImmediate as later } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { settleAllOrThrow } from '../../../../../src/backends/docker/engine/settle-all.js';

it('a failed request is reported only when the others have ended', async () => {
  const created: string[] = [];
  const requests = [Promise.reject(new Error('refused')), later().then(() => created.push('volume'))];
  await expect(settleAllOrThrow(requests)).rejects.toThrow('refused');
  expect(created).toEqual(['volume']);
});
