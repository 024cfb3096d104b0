import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parsePluginSpec, parsePluginSpecs } from '../../../../src/cli/flags/parse-plugins.js';
import { mayNameSecret } from '../../../../src/core/secrets/settings.js';
import { pluginArgument } from '../../../../src/run/record/replay-command.js';

const parse = (text: string) => parsePluginSpecs('nemesis', text);

describe('the grammar of --nemesis and --workload', () => {
  it('splits names by commas', () => {
    expect(parse('partition, kill')).toEqual([
      { name: 'partition', options: {} },
      { name: 'kill', options: {} },
    ]);
  });

  it('adds an item with "=" and without ":" to the options of the previous item', () => {
    expect(parse('partition:shape=bridge,interval=5s,kill,clock:kind=rate')).toEqual([
      { name: 'partition', options: { shape: 'bridge', interval: '5s' } },
      { name: 'kill', options: {} },
      { name: 'clock', options: { kind: 'rate' } },
    ]);
  });

  it('accepts an option after a bare name, and values with colons and equals signs', () => {
    expect(parse('kill,target=leader')).toEqual([{ name: 'kill', options: { target: 'leader' } }]);
    expect(parse('x:at=12:30,of=a=b')).toEqual([{ name: 'x', options: { at: '12:30', of: 'a=b' } }]);
  });

  it.each(['put(int, int)', 'Table<int,kv::Row>::insert', 'operator<', 'operator()(int, int)'])(
    'keeps the name of a function whole: %s',
    (at) => {
      expect(parse(`stall:at=${at},kill:entry=2,at=${at},rounds=1`)).toEqual([
        { name: 'stall', options: { at } },
        { name: 'kill', options: { entry: '2', at, rounds: '1' } },
      ]);
    },
  );

  it('reads an option without a value as a flag that is on', () => {
    expect(parse('x:fast')).toEqual([{ name: 'x', options: { fast: '' } }]);
  });

  it('reads "none" as the empty list', () => {
    expect(parse('none')).toEqual([]);
  });

  it.each([
    ['shape=bridge', /no name comes before the option "shape=bridge"/],
    ['partition,,kill', /a name is missing/],
    ['', /a name is missing/],
    ['partition:', /an option has no name/],
    ['partition:shape=one,shape=bridge', /"shape" is given twice/],
    ['partition,none', /"none" cannot be combined with other names/],
  ])('rejects "%s" with the reason', (text, reason) => {
    expect(() => parse(text)).toThrow(reason);
  });

  it('accepts only one workload', () => {
    expect(() => parsePluginSpec('workload', 'register,append')).toThrow(/takes one name/);
    expect(() => parsePluginSpec('workload', 'none')).toThrow(/a name is missing/);
  });

  it('reads the texts of the replay command', () => {
    // The value of a secret is read as a reference.
    const word = fc.stringMatching(/^[a-z][a-z0-9-]{0,8}$/).filter((name) => name !== 'none' && !mayNameSecret(name));
    const value = fc.stringMatching(/^[a-z0-9.:=]{1,8}$/);
    const specs = fc.array(fc.record({ name: word, options: fc.dictionary(word, value, { noNullPrototype: true }) }), {
      minLength: 1,
    });
    fc.assert(
      fc.property(specs, (list) => {
        expect(parse(list.map(({ name, options }) => pluginArgument(name, options)).join(','))).toEqual(list);
      }),
    );
  });
});
