import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { functionsNamed, parseLockName } from '../../../../src/core/ports/function-names.js';
import { Elf } from '../../../../src/guests/linux/places/elf.js';
import { instructionsOfX64 } from '../../../../src/guests/linux/places/instructions.js';
import { codeLocationsIn } from '../../../../src/guests/linux/places/places.js';
import { unwindTableStarts } from '../../../../src/guests/linux/places/symbols.js';
import { compileTo } from '../../../support/compile.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../../support/native.js';
import { sized } from '../../../support/nightly.js';

const folder = buildFolder();
const placesIn = (file: string) => codeLocationsIn(file, (path) => path);
const locksIn = (file: string) =>
  [...placesIn(file).entries.keys()].filter((name) => parseLockName(name).lock !== undefined);

function offsetsOfLocks(file: string): number[] {
  const { sites } = placesIn(file);
  return sites.filter(({ begins }) => begins.some((name) => parseLockName(name).lock)).map(({ offset }) => offset);
}

function inC(compiler: string, ...flags: string[]): Promise<string> {
  const args = ['-O2', '-pthread', 'races.c', ...flags];
  return compileTo(join(folder, `${compiler}${flags.join('')}`), { compiler, args, folder: 'native/races' });
}

/** Expects that each function has as many locks as given. */
function expectLocks(file: string, counts: Record<string, number>): void {
  const all = locksIn(file);
  const countOf = (name: string) => [1, 2, 3, 4].filter((lock) => functionsNamed(`${name}#lock${lock}`, all).length);
  expect(Object.fromEntries(Object.keys(counts).map((name) => [name, countOf(name).length]))).toEqual(counts);
}

describe.skipIf(await lacksSupervisor())('the locks of a release are places', () => {
  const IN_C = { get: 1, put: 1, compare_and_set: 2, unpack: 0 };

  it.each(['-fplt', '-fno-plt', '-fno-inline', '-static'])('in C, stripped or not: %s', async (flag) => {
    const file = await inC('cc', flag);
    expectLocks(file, IN_C);
    await execa('objcopy', ['--strip-all', file, `${file}-stripped`]);
    expect(offsetsOfLocks(`${file}-stripped`)).toEqual(expect.arrayContaining(offsetsOfLocks(file)));
    expect(placesIn(`${file}-stripped`).limits.join()).toMatch(/has no debug information/);
  });

  it.skipIf(lacksTool('aarch64-linux-gnu-gcc'))('in C for arm64', async () => {
    expectLocks(await inC('aarch64-linux-gnu-gcc'), IN_C);
  });

  it.skipIf(lacksTool('go')).each(sized(['amd64'], ['amd64', 'arm64']))('in Go: %s', async (GOARCH) => {
    const env = { GOARCH, CGO_ENABLED: '0' };
    const compilation = { compiler: 'go', args: ['-ldflags=-s -w'], folder: 'native/races/go', env };
    expectLocks(await compileTo(join(folder, GOARCH), compilation), { get: 1, put: 1, compareAndSet: 2, orNull: 0 });
  });

  it.skipIf(lacksTool('rustc'))('in Rust', async () => {
    const compilation = { compiler: 'rustc', args: ['-O', '--edition=2021', 'races.rs'], folder: 'native/races' };
    expectLocks(await compileTo(join(folder, 'rust'), compilation), { take_snapshot: 1 });
  });

  it.skipIf(process.arch !== 'x64')("objdump sees the same calls and swaps in C's library", async () => {
    const file = await inC('cc', '-static');
    const elf = Elf.open(file) as Elf;
    const { address: base = 0, size = 0 } = elf.section('.text') ?? {};
    const [code, starts] = [elf.bytesOf('.text'), unwindTableStarts(elf)];
    const found = starts.flatMap((start, at) =>
      instructionsOfX64(code.subarray(start - base, (starts[at + 1] ?? base + size) - base), start),
    );
    const { stdout } = await execa('objdump', ['-d', '--wide', '-j', '.text', file]);
    const lines = /^ *(\w+):\t(?:(?:\w\w )?(?:e8|e9|ff [12]5) .*\t.*(?:call|jmp)|.*\tlock cmpxchg )/gm;
    const theirs = new Set([...stdout.matchAll(lines)].map(([, address = '']) => Number.parseInt(address, 16)));
    expect(found.filter(({ address }) => !theirs.has(address))).toEqual([]);
    expect(found.length).toBeGreaterThan(0.99 * theirs.size);
  });
});

it('the bytes of a swap inside another instruction are no place, and an unknown instruction hides all', () => {
  const [move, swap] = ['b8f00fb100', 'f00fb10b'];
  const addressesIn = (hex: string) => instructionsOfX64(Buffer.from(hex, 'hex'), 100).map(({ address }) => address);
  expect(addressesIn(move + swap)).toEqual([105]);
  expect(addressesIn(`${swap}06${swap}`)).toEqual([]);
});

it('the name of a lock begins as that of its function', () => {
  const all = ['kv::put(int)', 'kv::put(int)#lock1', 'kv::put(int)#lock2', 'kv::put(char)#lock2'];
  expect(functionsNamed('put', all)).toEqual(['kv::put(int)']);
  expect(functionsNamed('put#lock2', all)).toEqual(all.slice(2));
  expect(functionsNamed('put(char)#lock2', all)).toEqual(all.slice(3));
});
