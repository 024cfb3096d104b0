import { expect, it } from 'vitest';
import { withoutOlderSwitches } from '../../../../src/results/store/upgrade/options.js';

it.each<[string, object, object]>([
  ["today's options stay as they are", { lean: true }, { lean: true }],
  ['older options of hosted nodes lose their switch', { judgesChanges: true }, {}],
  [
    'older options of guests keep off what they do not name',
    { thrifty: true, pinsHost: true },
    { pinsHost: true, sparesRequests: false },
  ],
])('%s', (_, stored, read) => {
  expect(withoutOlderSwitches(stored)).toEqual(read);
});
