import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { defineSystem } from 'assay/plugin';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import type { System } from '../../../src/core/contracts/system.js';
import { run } from '../../../src/library.js';
import type { RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import races from '../../guests/native/systems/races.js';
import { compile } from '../../support/compile.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../support/native.js';
import { buildRaces, NATIVE_GUESTS } from '../../support/native-systems.js';
import { nightly } from '../../support/nightly.js';

const all = await loadCatalogue(undefined);
const folder = buildFolder();
const cannotRun = await lacksSupervisor();
const server = cannotRun ? '' : await buildRaces('cc', folder);

/** Runs a program of native/mistakes, which ends as a correct server. */
function runWith(program: string, what: string, more: Partial<System> = {}): Promise<RunRecord> {
  const node = { program, command: ['mistakes', what, server, 'none'], clientPort: 8080 };
  const system = defineSystem({ ...(races as System), ...more, node }) as System;
  const catalogue = { ...all, systems: new Map([['races', system]]) };
  return run({ system: 'races', nodes: 1, nemeses: [], timeLimitMs: 1000, rate: 50, seed: 1 }, { catalogue });
}

function placesIn({ checks }: RunRecord): (string | undefined)[] {
  return [...new Set(checks.flatMap(({ anomalies }) => anomalies.map(({ place }) => place)))];
}

describe.skipIf(cannotRun || lacksTool('rustc'))('a program in Rust', () => {
  const build = (...flags: string[]) =>
    compile('mistakes', { compiler: 'rustc', args: [...flags, 'mistakes.rs'], folder: 'native/mistakes' });
  const PLACES = ['reads+1', 'reads+2', 'writes+1'].map((each) => `mistakes::check_${each}: left == right`);

  it.each(['plain', 'hook'])('has one failure for each assertion of a file: %s', async (what) => {
    expect(placesIn(await runWith(await build('-g'), what))).toEqual(PLACES);
  });

  it('has the same failures when its lines have shifted and its functions are inlined', async () => {
    writeFileSync(join(folder, 'mistakes.rs'), `\n${readFileSync(join(NATIVE_GUESTS, 'mistakes/mistakes.rs'))}`);
    await execa('rustc', ['-O', '-Cdebuginfo=1', 'mistakes.rs'], { cwd: folder });
    expect(placesIn(await runWith(join(folder, 'mistakes'), 'plain'))).toEqual(PLACES);
  });

  it('has one failure for each line if it lacks debug information', async () => {
    const places = [6, 7, 11].map((line) => `mistakes.rs:${line}: left == right`);
    expect(placesIn(await runWith(await build(), 'plain'))).toEqual(places);
  });
});

describe.skipIf(cannotRun || lacksTool('go'))('a program in Go', () => {
  const build = () => compile('mistakes', { compiler: 'go', args: [], folder: 'native/mistakes/go' });
  const PLACES = [2, 4].map((line) => `main.serve+${line}: assignment to entry in nil`);

  it.each(['plain', 'caller', 'prefix', 'json', 'recover', 'file'])(
    'has one failure for each line at which a handler panics: %s',
    async (what) => {
      expect(placesIn(await runWith(await build(), what, { logFiles: ['/assay/data/*.log'] }))).toEqual(PLACES);
    },
  );

  // Go compiles its library anew for the race detector.
  nightly(it)('has one failure for each data race, which names both lines', async () => {
    const [args, env] = [['-race', './race'], { CGO_ENABLED: '1', CC: 'cc' }];
    const program = await compile('mistakes', { compiler: 'go', args, folder: 'native/mistakes/go', env });
    const record = await runWith(program, 'race');
    expect(placesIn(record)).toEqual(['main.count+1: data race', 'main.count+2: data race']);
    expect(record.checks[0]?.summary).toContain('main.count (main.go:13) and main.count (main.go:13)');
  });
});

describe.skipIf(cannotRun || process.arch !== 'x64').each([
  ['thread', ['count+1: data race', 'count+2: data race']],
  ['address', ['overrun+2: heap-buffer-overflow']],
  ['undefined', ['main+3: signed integer overflow']],
])('a program in C with -fsanitize=%s', (sanitizer, places) => {
  const args = ['-g', '-Wall', '-Werror', '-pthread', `-fsanitize=${sanitizer}`, 'mistakes.c'];
  const build = () => compile('mistakes', { compiler: 'cc', args, folder: 'native/mistakes' });

  it('is valid if it only forks, exits and waits in a busy loop', async () => {
    expect((await runWith(await build(), 'nothing')).verdict).toBe('valid');
  });

  it('has one failure for each place that is reported', async () => {
    const record = await runWith(await build(), sanitizer);
    expect([record.verdict, record.checks[0]?.anomalies[0]?.kind]).toEqual(['invalid', 'sanitizer-report']);
    expect(placesIn(record)).toEqual(places);
  });
});

it.each([{ fatalLines: [/.*/] }, { harmlessLines: [''] }, { logFiles: ['server.log'] }])(
  'an adapter with %o is refused',
  (field) => {
    expect(() => runWith('mistakes', 'nothing', field)).toThrow(Object.keys(field)[0]);
  },
);
