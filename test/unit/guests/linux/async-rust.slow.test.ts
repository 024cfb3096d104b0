import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { functionsNamed } from '../../../../src/core/ports/function-names.js';
import type { FunctionWatch } from '../../../../src/guests/function-watch.js';
import {
  type CodeLocations,
  codeLocationsIn,
  type FunctionFilter,
} from '../../../../src/guests/linux/places/places.js';
import { loadGuest } from '../../../../src/guests/load.js';
import { compile } from '../../../support/compile.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../../support/native.js';
import { sized } from '../../../support/nightly.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

const OPTIMIZED = '-g -Copt-level=1';
const CALLS = { serve: 1, load: 9, never_waits: 6, 'Store::apply': 6, generic: 2, save: 2, boxed: 3, never_called: 0 };

const folder = buildFolder();
const built = (flags: string): Promise<string> =>
  compile('calls', {
    compiler: 'rustc',
    args: ['--edition=2021', ...flags.split(' '), 'calls.rs'],
    folder: 'native/async',
  });
const placesIn = (file: string, choice?: FunctionFilter): CodeLocations =>
  codeLocationsIn(file, (path) => path, choice);
const namesIn = ({ functions }: CodeLocations): string[] => functions.map(({ name }) => name);

describe.skipIf((await lacksSupervisor()) || lacksTool('rustc'))('async Rust', () => {
  it
    .skipIf(process.arch !== 'x64')
    .each([
      OPTIMIZED,
      '-Cdebuginfo=1 -Copt-level=3',
      '-g -Copt-level=s -Csymbol-mangling-version=v0',
      ...sized([], ['-g', '-g -Copt-level=3 -Cpanic=abort -Ccodegen-units=1']),
    ])('an async fn is entered once for each call, however often it is polled: %s', async (flags) => {
    const guests = new ScriptedGuests(1, ['calls.rs']);
    const sight = guests.sight as FunctionWatch;
    const expected = { ...CALLS, 'save#lock1': CALLS.save };
    const entered: string[] = [];
    for (const name of Object.keys(expected)) sight.observe(name, undefined, () => entered.push(name));
    const program = await loadGuest({ file: await built(flags), args: [] });
    await guests.play(() => guests.start(guests.n1, program));

    const counts = Object.keys(expected).map((name) => [name, entered.filter((each) => each === name).length]);
    expect(Object.fromEntries(counts)).toEqual(expected);
    expect(sight.all().find(({ name }) => name === 'calls::never_called')).toMatchObject({
      isListed: true,
      line: 44,
      firstUs: undefined,
      mayHaveRun: false,
    });
  });

  it("clones, formatters and the compiler's names do not count, but a fault may name them", async () => {
    const file = await built(OPTIMIZED);
    const awaited = ['Store::clone', 'Store::fmt', 'save::{{closure}}'];
    expect(awaited.flatMap((name) => functionsNamed(name, namesIn(placesIn(file))))).toEqual([]);
    const places = placesIn(file, { awaited });
    const [clone, format, poll] = awaited.map((name) =>
      places.entries.get(functionsNamed(name, namesIn(places))[0] ?? ''),
    );
    expect([clone?.length, format?.length]).toEqual([1, 1]);
    expect(poll).toEqual(places.entries.get('calls::save'));
  });

  it('with line tables only, no function of a library is listed, and Assay names the line to change', async () => {
    const places = placesIn(await built('-Cdebuginfo=line-tables-only -Copt-level=1'));
    expect(namesIn(places).filter((name) => !/^(<?calls::|poll$|wake$)/.test(name))).toEqual([]);
    expect(places.limits.join(' ')).toMatch(
      /only line tables for code of calls\..*coverage\.lcov.*Cargo\.toml.*`debug = true`/,
    );
  });

  it.each(['-g', '-g0'])('bundled C does not count, whatever its name: %s', async (flag) => {
    writeFileSync(join(folder, 'wal.c'), 'int wal_open(void) { return 1; }');
    writeFileSync(join(folder, 'kv.rs'), 'extern "C" { fn wal_open() -> i32; } fn main() { unsafe { wal_open() }; }');
    await execa('cc', ['-c', flag, 'wal.c'], { cwd: folder });
    await execa('rustc', ['-g', '-Clink-arg=wal.o', '-o', `kv${flag}`, 'kv.rs'], { cwd: folder });
    const file = join(folder, `kv${flag}`);
    expect(namesIn(placesIn(file))).toEqual(['kv::main']);
    expect(namesIn(placesIn(file, { packages: ['code in C'] }))).toContain('wal_open');
  });
});
