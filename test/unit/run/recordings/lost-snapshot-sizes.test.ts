import { expect, it } from 'vitest';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { withoutLostSnapshotSizes } from '../../../../src/run/recordings/lost-snapshot-sizes.js';

it.each([
  ['14 characters', 0],
  ['604 characters', 604],
])('the answer to a snapshot that was stored as "%s" ends at %i', async (data, nextOffset) => {
  const answer = { type: 'InstallSnapshotResponse', installed: true, nextOffset: 604 };
  async function* trace() {
    for (const message of [{ type: 'InstallSnapshot', offset: 0, done: true, data }, answer])
      yield [{ kind: 'trace', message } as RunEvent];
  }
  const loaded: RunEvent[] = [];
  for await (const events of withoutLostSnapshotSizes(trace())) loaded.push(...events);
  expect(loaded[1]).toMatchObject({ message: { nextOffset } });
});
