import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkTlaModel, type SearchOptions } from '../../../src/conformance/tla/check-model.js';
import { checkTlaTrace, type TlaTraceOptions } from '../../../src/conformance/tla/check-tla-trace.js';
import { findTlc } from '../../../src/conformance/tla/find-tlc.js';
import type { CheckResult } from '../../../src/core/contracts/checker.js';
import { temporaryFolder } from '../../support/program.js';
import { lacksTlc, lacksTraceModules } from '../../support/tla.js';
import { inUtf16, told } from '../../unit/conformance/quint/support.js';
import { caseFile, checked, moduleWith, traceFile } from '../../unit/conformance/tla/support.js';

const isSkipped = await lacksTlc();

async function traced(trace: string, spec: string, options: Omit<TlaTraceOptions, 'spec'> = {}): Promise<CheckResult> {
  return (await checkTlaTrace([caseFile(trace)], { ...options, spec: caseFile(spec) })).checks[0] as CheckResult;
}

const unknown = (summary: RegExp) => ({ verdict: 'unknown', summary: expect.stringMatching(summary) });

describe.skipIf(isSkipped)('a search in which TLC finds no error', () => {
  const BODY = `EXTENDS Naturals, TLC\nCONSTANT Node\nVARIABLE x\nInit == x = 0\nNext == x' = (x + 1) % 3\nNever == FALSE /\\ x' = x
Draw == x' = RandomElement(1..2)\nSpec == Init /\\ [][Next]_x /\\ WF_x(Next)\nLow == x < 9\nZero == x = 0\nAbove == x > 0
Returns == []<>(x = 2)\nNodes == Permutations(Node)`;
  const search = (config: string, options: SearchOptions = {}) =>
    checkTlaModel(moduleWith(BODY, { 'My.cfg': `CONSTANT Node = {a, b} ${config}` }), options);

  it.each([
    ['Stale', /The PlusCal algorithm in module Stale has changed since its last translation/],
    ['Empty', /^Init allows no state/],
    ['Turns', /^The constraint Bound cut off 1 step. So liveness was checked only for/],
  ])('is unknown for %s.tla', async (name, summary) => {
    expect(await checkTlaModel(caseFile(`${name}.tla`), {})).toMatchObject(unknown(summary));
  });

  it.each([
    ['SPECIFICATION Spec INVARIANT Low CONSTRAINT Above', /cut off every initial state/],
    ['SPECIFICATION Spec INVARIANT Low CONSTRAINT Zero', /cut off every step/],
    ['INIT Init NEXT Never INVARIANT Low CHECK_DEADLOCK FALSE', /^No step of Never leaves the initial state/],
    ['SPECIFICATION Spec CHECK_DEADLOCK FALSE', /had nothing to check/],
    ['SPECIFICATION Spec PROPERTY Zero', /only in the initial states/],
    ['SPECIFICATION Spec PROPERTY Returns SYMMETRY Nodes', /symmetry during liveness checking/],
    ['INIT Init NEXT Draw INVARIANT Low', /only one of the values that `RandomElement\(1..2\)`/],
  ])('is unknown with %j', async (config, summary) => {
    expect(await search(config)).toMatchObject(unknown(summary));
  });

  it.each([
    ['SPECIFICATION Spec PROPERTY Returns CONSTRAINT Low', /^Returns holds in all 3 states/],
    ['SPECIFICATION Spec', /found no deadlock/],
  ])('is valid with %j', async (config, summary) => {
    expect(await search(config)).toMatchObject({ verdict: 'valid', summary: expect.stringMatching(summary) });
  });

  it('is valid without a behaviour only if there are assumptions', async () => {
    const verdictOf = async (body: string) => (await checkTlaModel(moduleWith(body, { 'My.cfg': '' }), {})).verdict;
    expect([await verdictOf('ASSUME TRUE'), await verdictOf('A == 1')]).toEqual(['valid', 'unknown']);
  });

  it('is valid with the property of an instance', async () => {
    const inner = `---- MODULE Inner ----\n${BODY}\n====`;
    const config = 'CONSTANT Node = {a} SPECIFICATION Spec PROPERTY Returns';
    const spec = moduleWith('CONSTANT Node\nVARIABLE x\nINSTANCE Inner', { 'Inner.tla': inner, 'My.cfg': config });
    expect(await checkTlaModel(spec, {})).toMatchObject({ verdict: 'valid' });
  });

  it('ends at the first state beyond its limit', async () => {
    const config = 'SPECIFICATION Spec INVARIANT Low';
    expect(await search(config, { maxStates: 2 })).toMatchObject(unknown(/--max-states.* in 2 states/));
    expect(await search(config, { maxStates: 3 })).toMatchObject({ verdict: 'valid' });
  });
});

describe.skipIf(isSkipped)("TLC's warnings", () => {
  it('are notes of a search', async () => {
    const notes: string[] = [];
    expect(await checkTlaModel(caseFile('Warn.tla'), {}, notes)).toMatchObject({ verdict: 'valid' });
    expect(notes.join('\n')).toMatch(/'Twice' conflicts.*EXCEPT was applied.*specified as UNCHANGED/s);
  });

  it('are notes of each trace, also of one that finds the model loaded', async () => {
    for (const _ of [1, 2]) {
      const { notes } = await checkTlaTrace([traceFile([{ action: 'Set' }])], { spec: caseFile('Warn.tla') });
      expect(notes.join('\n')).toMatch(/'Twice' conflicts.*EXCEPT was applied/s);
    }
  });

  it('make a trace unknown if the translation is stale', async () => {
    expect(await checked(caseFile('Stale.tla'), [{ action: 'Book' }])).toMatchObject(unknown(/last translation/));
  });
});

describe.skipIf(isSkipped)('a trace', () => {
  const CHOICES = `EXTENDS Naturals, TLC\nVARIABLE x\nInit == x = 0\nSet(v) == x' = v\nAdd(v) == \\E n \\in 5..6 : x' = v + n
Pair == \\E <<i, j>> \\in {<<1, 2>>, <<3, 4>>} : x' = i + j\nDraw == x' = RandomElement(1..999)
Next == Pair \\/ Draw \\/ \\E n \\in 1..2 : Set(n) \\/ Add(n)\nLow == x < 1`;

  it('is invalid if its args and picks contradict each other', async () => {
    expect(told(await traced('who.ndjson', 'Who.tla'))[1]).toMatch(/n is "a" in "args", but "b" in "picks"/);
  });

  it('must make each pick, also in a tuple or under an argument of the same name', async () => {
    const spec = moduleWith(CHOICES);
    const verdictOf = async (event: object) => (await checked(spec, [event])).verdict;
    expect(await verdictOf({ action: 'Set', args: [1], picks: { n: 1 } })).toBe('valid');
    expect(await verdictOf({ action: 'Add', args: [1], picks: { n: 6 }, state: { x: 7 } })).toBe('valid');
    expect(await verdictOf({ action: 'Pair', picks: { i: 3 }, state: { x: 7 } })).toBe('valid');
    expect(await verdictOf({ action: 'Pair', picks: { i: 3, j: 2 } })).toBe('invalid');
    expect(await verdictOf({ action: 'Set', args: [1], picks: { i: 3 } })).toBe('invalid');
  });

  it('is unknown once TLC has drawn a random value, and not before', async () => {
    expect(await traced('timer.ndjson', 'Timer.tla')).toMatchObject(unknown(/`RandomElement\(150..300\)`/));
    const spec = moduleWith(CHOICES);
    expect(await checked(spec, [{ action: 'Draw' }], { invariants: ['Low'] })).toMatchObject(unknown(/RandomElement/));
    expect(await checked(spec, [{ action: 'Draw' }])).toMatchObject({ verdict: 'valid' });
    expect(await checked(spec, [{ action: 'Set', state: { x: 9 } }])).toMatchObject({ verdict: 'invalid' });
  });

  it('is unknown if Init allows no state', async () => {
    expect(await checked(caseFile('Empty.tla'), [{ action: 'Next' }])).toMatchObject(unknown(/^Init allows no state/));
  });

  it('is told the element of a set that differs, in the nearest successor', async () => {
    expect(told(await traced('mail.ndjson', 'Mail.tla'))[1]).toMatch(
      /^After the step, box has {"type":"Vote"[^{]*"term":3} in the trace, but \[[^[]*term \|-> 2[^[]*\] in the specification.$/,
    );
    expect(told(await traced('lock.ndjson', 'Lock.tla'))[1]).toMatch(/"until":2} in the trace, but .*until \|-> 1/);
  });

  it('is told the part of a function, a sequence or a bag that differs, and the nearest number', async () => {
    const spec = moduleWith(`EXTENDS Naturals, TLC\nVARIABLES f, s, bag, n
Init == f = <<1, 2>> :> 0 @@ <<2, 1>> :> 0 /\\ s = <<7, 8>> /\\ bag = [m |-> 1] :> 2 /\\ n = 0
Next == n' \\in {10, 20, 30} /\\ UNCHANGED <<f, s, bag>>`);
    const reason = async (state: object) => told(await checked(spec, [{ action: 'Next', state }]))[1];
    expect(
      await reason({
        f: [
          [[1, 2], 0],
          [[2, 1], 5],
        ],
      }),
    ).toContain('f[<<2, 1>>] is 5 in the trace, but 0');
    expect(await reason({ s: [7] })).toContain('s[2] is 8 in the specification, but does not exist in the trace');
    expect(await reason({ bag: [{ m: 1 }] })).toContain('bag has [m |-> 1] in the specification, but not in the trace');
    expect(await reason({ n: 21 })).toContain('n is 21 in the trace, but 20');
  });

  it('is read in UTF-16, like its module and its configuration, in any folder and locale', async () => {
    const folder = join(temporaryFolder(), 'Spécs 1');
    cpSync(caseFile(''), folder, { recursive: true });
    for (const name of ['Pool.tla', 'Pool.cfg', 'pool.ndjson']) {
      writeFileSync(join(folder, name), inUtf16(readFileSync(caseFile(name), 'utf8')));
    }
    for (const jar of findTlc().jars) symlinkSync(jar, join(folder, basename(jar)));
    vi.stubEnv('TLA2TOOLS', join(folder, basename(findTlc().jars[0] as string)));
    vi.stubEnv('LC_ALL', 'C');
    onTestFinished(() => void vi.unstubAllEnvs());
    const spec = join(folder, 'Pool.tla');
    expect(await checkTlaTrace([join(folder, 'pool.ndjson')], { spec })).toMatchObject({ verdict: 'valid' });
    expect(await checkTlaModel(spec, {})).toMatchObject({ anomalies: [{ kind: 'Small' }] });
  });

  it('gets the errors of a search', async () => {
    await expect(traced('who.ndjson', 'Untranslated.tla')).rejects.toThrow('has no translation');
    await expect(traced('who.ndjson', 'Range.tla', { config: caseFile('neg.cfg') })).rejects.toThrow('neg.cfg, line 1');
  });
});

describe.skipIf(isSkipped || lacksTraceModules())('a module that reads the trace by itself', () => {
  const plain = { config: caseFile('TracePoolPlain.cfg') };
  const take = { action: 'Take' };
  const give = (used: number) => ({ action: 'Give', state: { used } });

  it('is unknown if it uses a number that TLC does not have, and valid if it does not', async () => {
    expect(await traced('pool-wrap.ndjson', 'TracePool.tla', plain)).toMatchObject(
      unknown(/pool-wrap.ndjson, line 2: state.used is 4294967296/),
    );
    const spec = caseFile('TracePool.tla');
    expect(await checked(spec, [take, give(0.5)], plain)).toMatchObject(unknown(/line 2: state.used is 0.5/));
    expect(await checked(spec, [{ ...take, ts: 2 ** 60 }, give(0)], plain)).toMatchObject({ verdict: 'valid' });
  });

  it('has a violation only if the later events do not rule it out', async () => {
    expect(await traced('pool.ndjson', 'TracePool.tla')).toMatchObject({ verdict: 'valid' });
    const spec = caseFile('TracePool.tla');
    expect(await checked(spec, [take])).toMatchObject(unknown(/Small may be violated after .*line 1/));
    expect(told(await checked(spec, [take, give(4), take, give(4)]))[0]).toMatch(
      /line 1: Take leads .* violates Small/,
    );
  });

  it('has a violation also if TLC fails after it', async () => {
    const spec = moduleWith(
      `EXTENDS Naturals, Sequences, Json\nVARIABLES x, l\nLog == ndJsonDeserialize("log.ndjson")\nInit == x = 1 /\\ l = 1
Next == l <= Len(Log) /\\ l' = l + 1 /\\ 6 \\div x > 0 /\\ x' = Log[l].x\nAbove == x > 0`,
      { 'My.cfg': 'INIT Init NEXT Next INVARIANT Above' },
    );
    expect(await checked(spec, [{ x: 0 }, { x: 1 }])).toMatchObject({ anomalies: [{ kind: 'Above' }] });
  });

  it('has no violation in a step that its action constraint rules out', async () => {
    const spec = moduleWith(
      `EXTENDS Naturals, Json, TLC\nVARIABLE x\nLog == ndJsonDeserialize("log.ndjson")\nInit == x = 0\nNext == x' \\in {x + 1, 99}
Fits == TLCGet("level") \\in DOMAIN Log /\\ x' = Log[TLCGet("level")].x\nLow == x < 5`,
      { 'My.cfg': 'INIT Init NEXT Next ACTION_CONSTRAINT Fits INVARIANT Low' },
    );
    expect(await checked(spec, [{ x: 1 }, { x: 2 }])).toMatchObject({ verdict: 'valid' });
  });

  it.each([
    ['l \\in {}', /^Init allows no state/],
    ['l = Len(Log) + 1', /checked no event/],
  ])('is unknown if it begins with %s', async (init, summary) => {
    const spec = moduleWith(`EXTENDS Naturals, Sequences, Json\nVARIABLE l\nLog == ndJsonDeserialize("log.ndjson")
Init == ${init}\nNext == l <= Len(Log) /\\ Log[l].x > 0 /\\ l' = l + 1`);
    expect(await checked(spec, [{ x: 0 }])).toMatchObject(unknown(summary));
  });
});
