import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { readRecords } from '../../../../src/conformance/follow/events.js';
import { loadError } from '../../../../src/conformance/tla/load-error.js';
import { GeneratedModel, type ModelOptions } from '../../../../src/conformance/tla/model.js';
import {
  describeUnsupportedNumber,
  toModuleRecords,
  unsupportedNumberBehind,
} from '../../../../src/conformance/tla/module-values.js';
import type { CheckedScope } from '../../../../src/conformance/tla/requests.js';
import { resultOfSuccess } from '../../../../src/conformance/tla/scope.js';
import { Sources } from '../../../../src/conformance/tla/sources.js';
import { TlcOutput } from '../../../../src/conformance/tla/tlc-output.js';
import { withWarnings } from '../../../../src/conformance/tla/warnings.js';
import type { CheckResult } from '../../../../src/core/contracts/checker.js';
import { caseFile, moduleWith } from './support.js';

const modelOf = (name: string, options: ModelOptions = {}) =>
  new GeneratedModel(new Sources(caseFile(`${name}.tla`)), options, 'search');
const result = (verdict: CheckResult['verdict'], summary = ''): CheckResult => ({
  checker: 'tla-model',
  verdict,
  summary,
  anomalies: [],
  facts: {},
});

// `printed/` has what `tlc2.TLC -tool` printed for these modules, without its banner and with shorter paths.
describe.each(['1.7.4', '1.8.0'])('what TLC %s prints', (release) => {
  function outputOf(name: string): TlcOutput {
    const output = new TlcOutput();
    output.read(readFileSync(new URL(`printed/${name}-${release}.txt`, import.meta.url), 'utf8'));
    return output;
  }
  function errorOf(name: string, options?: ModelOptions) {
    const output = outputOf(name);
    return loadError(modelOf(name, options), output, output.error?.text ?? '');
  }

  it('for a stale translation makes a valid result unknown, and is a note of an invalid one', () => {
    const warning = 'TLC warns: The PlusCal algorithm in module Stale has changed since its last translation';
    const notes: string[] = [];
    const judged = (verdict: CheckResult['verdict']) =>
      withWarnings(result(verdict), [outputOf('Stale')], modelOf('Stale'), notes);
    expect(judged('valid')).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining(warning) });
    expect(judged('invalid').verdict).toBe('invalid');
    expect(notes).toEqual([warning]);
  });

  it('for other warnings gives one note each, with the place', () => {
    const notes: string[] = [];
    expect(withWarnings(result('valid'), [outputOf('Warn')], modelOf('Warn'), notes).verdict).toBe('valid');
    expect(notes).toEqual(
      [
        /Other.tla, line 2, column 1: the definition of 'Twice' conflicts with its definition at .*One.tla, line 2, column 1$/,
        ...(release === '1.8.0' ? [/Warn.tla, line 8, column 9: The field name "n"/] : []),
        /EXCEPT was applied to non-existing fields .*Warn.tla, line 5/,
        /n was changed while it is specified as UNCHANGED .*Warn.tla, line 6/,
      ].map((note) => expect.stringMatching(note)),
    );
  });

  it('for a negative number is blamed on its line of the configuration', () => {
    expect(errorOf('Range', { config: caseFile('neg.cfg') })).toMatchObject({
      message: expect.stringContaining('neg.cfg, line 1: TLC cannot read -7 as the value of Low'),
      wayOut: expect.stringContaining("--const takes expressions: --const 'Low=-7'"),
    });
  });

  it('for PlusCal without a translation says so', () => {
    expect(errorOf('Untranslated').message).toContain(
      'Untranslated.tla, line 3: the PlusCal algorithm has no translation',
    );
  });
});

describe('an expression in a configuration', () => {
  it.each(['1..3', '<<1, 2>>', '[n \\in {1} |-> n = 1]', '{1, -2}', '4294967296', '0.5'])(
    'such as %s is found, unless --const replaces it',
    (value) => {
      const file = moduleWith('CONSTANTS A, B, C', {
        'My.cfg': `CONSTANTS A = {a, "="}\nB = ${value}\nC <- [My] Other`,
      });
      expect(new GeneratedModel(new Sources(file), {}, 'search').expression).toEqual({ line: 2, name: 'B', value });
      const { expression, configuration } = new GeneratedModel(new Sources(file), { constants: { B: '1' } }, 'search');
      expect([expression, configuration.split('\n')[1]?.trim()]).toEqual([undefined, '']);
    },
  );
});

it('a constant beyond 32 bits is an error', () => {
  expect(() => modelOf('Range', { constants: { Low: '{1, 4294967296}' } })).toThrow('Low has 4294967296');
});

it('a file must have the name of its module, also if another module extends it', () => {
  expect(() => modelOf('Misnamed')).toThrow('Misnamed.tla, line 1: the file name and the module name differ');
  expect(() => new Sources(moduleWith('EXTENDS A', { 'A.tla': '\n---- MODULE B ----\n====' }))).toThrow(
    'A.tla, line 2',
  );
  expect(() => new Sources(moduleWith('EXTENDS A', { 'A.tla': '' }))).toThrow('A.tla has no module');
});

it('an empty translation counts as none', () => {
  const untranslated = (text: string) =>
    new Sources(moduleWith(`(* --fair algorithm A *)\n\\* BEGIN TRANSLATION\n${text}\n\\* END TRANSLATION`))
      .untranslated;
  expect([untranslated('')?.line, untranslated('VARIABLE pc')]).toEqual([2, undefined]);
});

describe('a search without an error', () => {
  const whole: CheckedScope = {
    hasBehaviours: true,
    firstStates: 1,
    steps: 2,
    cutSteps: 0,
    assumptions: 0,
    checksDeadlock: true,
    hasLiveness: true,
    ofFirstStates: [],
  };

  it.each<[Partial<CheckedScope>, number, string, RegExp]>([
    [{}, 3, 'valid', /^Served holds in all 3 states/],
    [{ cutSteps: 1, hasLiveness: false }, 3, 'valid', /^Served holds/],
    [{ cutSteps: 1 }, 3, 'unknown', /^The constraint Bound cut off 1 step. So liveness/],
    [{ firstStates: 0, steps: 0 }, 0, 'unknown', /^Init allows no state/],
    [{ steps: 0 }, 1, 'unknown', /^No step of Next leaves the initial state/],
    [{ hasBehaviours: false, assumptions: 1 }, 0, 'unknown', /names no behaviour/],
  ])('with %j and %i states is %s', (scope, distinct, verdict, summary) => {
    const found = resultOfSuccess({ ...whole, ...scope }, modelOf('Turns'), distinct, result);
    expect(found).toMatchObject({ verdict, summary: expect.stringMatching(summary) });
  });
});

describe('a trace module', () => {
  it('gets a number that TLC would cut as a string, by which a failure is traced to its line', async () => {
    const { records, misfits } = toModuleRecords(await readRecords(caseFile('pool-wrap.ndjson'), []));
    const used = '4294967296 (no integer of TLC)';
    expect(records[1]?.json).toEqual({ action: 'Give', state: { used } });
    const misfit = unsupportedNumberBehind(
      `Attempted to compare integer 0 with non-integer:\n"${used}"`,
      undefined,
      misfits,
    );
    expect(misfit && describeUnsupportedNumber(misfit)).toContain('pool-wrap.ndjson, line 2: state.used is 4294967296');
  });

  it('gets the numbers of 32 bits unchanged', () => {
    const json = [2 ** 31 - 1, -(2 ** 31), 2 ** 31, 0.5, { '#bigint': '18446744073709551616' }];
    const { misfits } = toModuleRecords([{ json, line: 1, place: '' }]);
    expect(misfits.map(({ said }) => said)).toEqual(['[3] is 2147483648', '[4] is 0.5', '[5] is 18446744073709551616']);
  });

  it('cannot get null, and the error has the line and the field', async () => {
    const records = await readRecords(caseFile('pool-null.ndjson'), []);
    expect(() => toModuleRecords(records)).toThrow('pool-null.ndjson, line 1: peer is null');
  });
});
