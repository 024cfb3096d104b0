import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  appended,
  entriesOf,
  entryAt,
  firstDifference,
  firstKnown,
  forgetBefore,
  type Log,
  prefix,
} from '../../../spec/log.js';

const change = fc.record({
  of: fc.nat(),
  kind: fc.constantFrom('append', 'append', 'prefix', 'forget'),
  index: fc.nat(60),
  entries: fc.array(fc.nat(1), { maxLength: 20 }),
});

it('a log is the same as an array that is copied, whatever was made from it since', () => {
  fc.assert(
    fc.property(fc.array(change, { maxLength: 25 }), (changes) => {
      const versions: [Log<number>, number[]][] = [[[], []]];
      for (const { of, kind, index, entries } of changes) {
        const [log, twin] = versions[of % versions.length] as [Log<number>, number[]];
        if (kind === 'append') versions.push([appended(log, entries), [...twin, ...entries]]);
        else if (kind === 'prefix') versions.push([prefix(log, index), twin.slice(0, index)]);
        else versions.push([forgetBefore(log, index), twin]);
      }
      for (const [log, twin] of versions) {
        expect([log.length, entriesOf(log)]).toEqual([twin.length, twin.slice(firstKnown(log) - 1)]);
        expect(entryAt(log, log.length + 1)).toBeUndefined();
        for (const [other, otherTwin] of versions) {
          const known = Math.min(Math.max(firstKnown(log), firstKnown(other)) - 1, log.length, other.length);
          const index = [...Array(70).keys()].find((each) => each >= known && twin[each] !== otherTwin[each]);
          expect(firstDifference(log, other, 70, Object.is)).toBe(index === undefined ? undefined : index + 1);
        }
      }
    }),
    { numRuns: 50, seed: 1 },
  );
});
