import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readForm } from '../../../../src/checkers/importers/read-form.js';
import { RecordReader } from '../../../../src/checkers/importers/record-reader.js';
import { RecordScanner } from '../../../../src/checkers/importers/record-scanner.js';

const encoder = new TextEncoder();
const scanner = new RecordScanner();

function scanned(text: string) {
  const bytes = encoder.encode(`${text}\n`);
  return scanner.scan(bytes, 0, bytes.length - 1, 7);
}

/** The result of the general reader; `undefined` if the text is no EDN record. */
function read(text: string) {
  try {
    const form = readForm(text, 'edn');
    const column = text.indexOf('{') + 1;
    const record = form === undefined ? undefined : new RecordReader('edn').read(form, { line: 7, column });
    return typeof record === 'string' ? undefined : record;
  } catch {
    return undefined;
  }
}

const blank = fc.constantFrom(' ', ', ', ',', '  ', '\t', '\r', '');
const atom = fc.oneof(
  fc.integer().map(String),
  fc.constantFrom('nil', 'true', ':a', ':timed-out', ':a/b', 'sym', '""', '"a b"', '"é"', '"\\n"', '"a', '\\a', '#{1}'),
  fc.constantFrom(
    '-0',
    '007',
    '+1',
    '1.5',
    '1N',
    '1/2',
    '12345678901234567890',
    '-12345678901234567',
    '123456789012345',
  ),
);
const value = fc.letrec((tie) => ({
  any: fc.oneof({ depthSize: 'small' }, atom, tie('vector')),
  vector: fc
    .array(fc.tuple(tie('any') as fc.Arbitrary<string>, blank))
    .map((items) => `[${items.map(([item, after]) => item + after).join('')}]`),
})).any as fc.Arbitrary<string>;
const field = fc.oneof(
  fc.tuple(fc.constant(':type'), fc.constantFrom(':invoke', ':ok', ':fail', ':info', ':none', '"ok"')),
  fc.tuple(fc.constant(':f'), fc.constantFrom(':read', ':write', '"read"', 'nil')),
  fc.tuple(fc.constantFrom(':process', ':time', ':index'), fc.oneof(fc.nat().map(String), atom)),
  fc.tuple(fc.constantFrom(':value', ':key', ':error'), value),
  fc.tuple(fc.constantFrom(':final?', ':node', '"type"', ':'), atom),
);
const record = fc
  .tuple(blank, fc.array(fc.tuple(field, blank, blank), { maxLength: 3 }), blank, fc.constantFrom('}', '}]', '', '} x'))
  .map(([before, fields, after, end]) => {
    const rest = fields.map(([[name, content], between, last]) => `${name}${between}${content}${last}`).join('');
    return `${before}{:type :ok, :f :read, :process 3, :time 12, ${rest}${after}${end}`;
  });

describe('the fast reader of records', () => {
  it('reads the usual fields in any order', () => {
    for (const text of [
      '{:type :invoke, :f :cas, :value [1 2], :process 0, :time 3291485317, :index 0}',
      ' {:index 12, :time 12, :process 3, :value nil, :f :read, :type :ok},\r',
      '{:process 0 :type :fail :f :txn :value [[:append 5 1] [:r 5 nil]] :time 1 :error :timeout}',
    ]) {
      expect(scanned(text)).toBeDefined();
      expect(scanned(text)).toEqual(read(text));
    }
  });

  it('returns the same record as the general reader, or nothing', () => {
    let fast = 0;
    fc.assert(
      fc.property(record, (text) => {
        const found = scanned(text);
        if (found === undefined) return;
        fast++;
        expect(found, text).toEqual(read(text));
      }),
      { numRuns: 5000 },
    );
    expect(fast).toBeGreaterThan(200);
  });
});
