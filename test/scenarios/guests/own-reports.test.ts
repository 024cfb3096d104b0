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

  it.each(['plain'])('has one failure for each assertion of a file: %s', async (what) => {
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
  const build = (...args: string[]) => compile('mistakes', { compiler: 'go', args, folder: 'native/mistakes/go' });
  const PLACES = [2, 4].map((line) => `main.serve+${line}: assignment to entry in nil`);

  it.each(['plain'])('has one failure for each line at which a handler panics: %s', async (what) => {
    expect(placesIn(await runWith(await build(), what))).toEqual(PLACES);
  });
});
