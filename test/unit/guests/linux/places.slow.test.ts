import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { functionsNamed } from '../../../../src/core/ports/function-names.js';
import { Elf } from '../../../../src/guests/linux/places/elf.js';
import { goBodies } from '../../../../src/guests/linux/places/go-table.js';
import { codeLocationsIn } from '../../../../src/guests/linux/places/places.js';
import { loadGuest } from '../../../../src/guests/load.js';
import { compileTo } from '../../../support/compile.js';
import { NATIVE_GUESTS } from '../../../support/linux-guests.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../../support/native.js';
import { nightly, sized } from '../../../support/nightly.js';
import { ScriptedGuests } from '../../../support/scripted-guests.js';

const folder = buildFolder();
const built = (name: string, compiler: string, ...args: string[]) =>
  compileTo(join(folder, name), { compiler, args, folder: compiler === 'go' ? 'native/functions' : 'native' });
const placesIn = (file: string) => codeLocationsIn(file, (path) => path);
const byName = (file: string) => new Map(placesIn(file).functions.map((each) => [each.name, each]));
const saidOf = (file: string) => placesIn(file).limits.join(' ');

describe.skipIf(await lacksSupervisor())('the functions of a program', () => {
  const source = resolve(NATIVE_GUESTS, 'races/races.c');
  const lineOf = (text: string) => readFileSync(source, 'utf8').split(text)[0]?.split('\n').length;
  const compiled = (name: string, ...flags: string[]) => built(name, 'cc', '-O2', '-pthread', source, ...flags);

  it.each([['-gdwarf-4'], ['-gdwarf-5', '-gz']])(
    'DWARF tells where they are declared and inlined: %s',
    async (...flags) => {
      const file = await compiled(flags[0], ...flags);
      const functions = byName(file);
      expect(functions.get('put')).toMatchObject({ file: source, line: lineOf('void put('), mayHide: false });
      expect(placesIn(file).entries.get('slot_of')?.length).toBeGreaterThan(0);
      expect([...functions.keys()].filter((name) => name.startsWith('_'))).toEqual([]);
    },
  );

  it('a stripped file has only entries, until its separate debug file lies beside it', async () => {
    const [full, bare, linked] = [await compiled('full', '-g'), join(folder, 'bare'), join(folder, 'linked')];
    await execa('objcopy', ['--only-keep-debug', full, `${linked}.debug`]);
    await execa('objcopy', ['--strip-all', full, bare]);
    await execa('objcopy', ['--strip-all', `--add-gnu-debuglink=${linked}.debug`, full, linked]);
    expect(placesIn(bare).sites.length).toBeGreaterThan(4);
    expect(placesIn(bare).functions.filter(({ isListed }) => isListed)).toEqual([]);
    expect(saidOf(bare)).toMatch(/It is stripped, so no functions have names/);
    expect(saidOf(linked)).toBe('');
    expect(placesIn(linked).functions).toEqual(placesIn(full).functions);
  });

  it('without DWARF, any of them may be inlined unseen', async () => {
    expect(byName(await compiled('symbols')).get('put')).toMatchObject({ mayHide: true, file: undefined });
  });

  it('debug information that Assay cannot use is named, with the reason', async () => {
    expect(saidOf(await compiled('split', '-g', '-gsplit-dwarf'))).toMatch(/of split is split, so inlined functions/);
  });

  it('two static functions of one name are two functions', async () => {
    const [other, file] = [join(folder, 'other.c'), join(folder, 'twins')];
    writeFileSync(other, 'int puts(const char *); static void slot_of(void) { puts(""); } void f(void) { slot_of(); }');
    await execa('cc', ['-O2', '-pthread', '-g', '-o', file, source, other]);
    expect(functionsNamed('slot_of', [...byName(file).keys()]).sort()).toEqual([
      'slot_of(other.c:1)',
      expect.stringMatching(/^slot_of\(races\.c:\d+\)$/),
    ]);
  });

  it.skipIf(lacksTool('c++'))('a release of C++ is said to hide its inlined functions', async () => {
    const file = await built('cas', 'c++', '-std=c++17', '-O2', '-pthread', 'races/cas.cc');
    expect(saidOf(file)).toMatch(/^cas has no debug information, so inlined functions are invisible.* with `-g`/);
  });

  it.skipIf(lacksTool('c++')).each(sized([['-g', '-static']], [['-g', '-static'], ['-g'], ['-static-libstdc++']]))(
    'each overload and instance in C++ is a function of its own: %s',
    async (...flags) => {
      const file = await built(`names${flags.join('')}`, 'c++', '-O1', ...flags, 'names/names.cc');
      const names = [...byName(file).keys()];
      const found = (given: string) => functionsNamed(given, names).sort();
      expect(found('put')).toEqual([
        'kv::Store::put(int)',
        'kv::Store::put(std::string const&, int)',
        'kv::Store::put(std::vector<int, std::allocator<int> > const&)',
      ]);
      expect(found('get')).toEqual(['kv::Store::get()', 'kv::Store::get() const']);
      expect(found('flush')).toEqual(['flush(char const*)', 'flush(int)']);
      expect(found('Store::Store')).toEqual(['kv::Store::Store']);
      expect(found('twice')).toEqual(['kv::twice<int>', 'kv::twice<long>']);
      expect(found('Table<string, int>::insert')).toHaveLength(1);
      if (flags.includes('-g')) expect(found('Reader::run')).toEqual(['(anonymous namespace)::Reader::run']);
      expect(names.filter((name) => !/^(kv::|main$|flush|\(anonymous namespace\)::(Read|Writ)er)/.test(name))).toEqual(
        [],
      );
    },
  );

  it.skipIf(lacksTool('rustc')).each(sized([['-Csymbol-mangling-version=v0']], [['-Csymbol-mangling-version=v0'], []]))(
    "a method in Rust has the name of its type, and the standard library's debug information is not the program's: %s",
    async (...flags) => {
      const file = await built(
        `methods${flags.length}`,
        'rustc',
        '-O',
        ...flags,
        resolve(NATIVE_GUESTS, 'names/names.rs'),
      );
      const names = [...byName(file).keys()];
      const given = ['Disk::put', 'Memory::clear', 'Disk::sync', 'Engine::sync', 'Log::append', 'main'];
      const found = given.map((each) => functionsNamed(each, names));
      expect(found.slice(0, 4).map(({ length }) => length)).toEqual([1, 1, 1, 2]);
      expect(new Set(found.flat())).toEqual(new Set(names));
      expect(saidOf(file)).toMatch(/^methods\d has no debug information, .* `debug = true`/);
    },
  );

  it.skipIf(lacksTool('go'))(
    "Go's tables are read wherever they prove to be, and any uncertainty is said",
    async () => {
      const file = await built('tables', 'go', '-ldflags=-s -w');
      const [elf, original] = [Elf.open(file) as Elf, readFileSync(file)];
      const table = Buffer.from(BigUint64Array.of(BigInt(elf.section('.gopclntab')?.address ?? 0)).buffer);
      const module = original.indexOf(table, (elf.section('.go.module') ?? elf.section('.noptrdata'))?.offset);
      const word = (number: number): number => module + 8 * number;
      const changed = (name: string, change: (bytes: Buffer) => unknown): string => {
        const bytes = Buffer.from(original);
        change(bytes);
        writeFileSync(join(folder, name), bytes);
        return join(folder, name);
      };
      const inlinedIn = (path: string) => goBodies(Elf.open(path) as Elf)?.flatMap(({ inlined = [] }) => inlined);
      expect(inlinedIn(file)?.length).toBeGreaterThan(1000);

      // Go 1.27 has three more words before `gofunc`.
      const moved = changed('moved', (bytes) => bytes.copyWithin(word(38), word(35), word(45)));
      expect(inlinedIn(moved)).toEqual(inlinedIn(file));
      const lost = changed('lost', (bytes) => bytes.fill(table, word(37), word(49)));
      expect(inlinedIn(lost)).toEqual([]);
      expect(saidOf(lost)).toMatch(/cannot see the inlined functions of lost.*-gcflags=all=-l/);
      const shifted = changed('shifted', (bytes) => bytes.copyWithin(word(21), word(20), word(45)));
      expect(saidOf(shifted)).toMatch(/cannot read Go's table of functions in shifted/);
      const later = changed('later', (bytes) =>
        bytes.write('go1.99', bytes.indexOf('go1.', elf.section('.go.buildinfo')?.offset)),
      );
      expect(saidOf(later)).toMatch(/^Assay knows Go 1\.18 to 1\.\d+, but later was built with go1\.99/);
    },
  );

  it('a damaged file has none, and throws nothing', async () => {
    const bytes = readFileSync(await compiled('whole', '-g'));
    for (let at = 16; at < bytes.length; at += 211) {
      const file = join(folder, `damaged-${at}`);
      writeFileSync(file, Buffer.from(bytes).fill(0xfd, at, Math.min(at + 24, bytes.length)));
      expect(() => placesIn(file), `at ${at}`).not.toThrow();
    }
  });

  it.skipIf(lacksTool('go')).each(sized(['exe'], ['exe', 'pie']))(
    'of a stripped Go program, those that ran are those that `go build -cover` counts: %s',
    async (mode) => {
      const plain = await built(`plain${mode}`, 'go', `-buildmode=${mode}`, '-ldflags=-s -w');
      const counted = await built('counted', 'go', '-cover', '-coverpkg=.,regexp/...');
      const counts = join(folder, `counts${mode}`);
      const go = (...args: string[]) => execa('go', args, { cwd: resolve(NATIVE_GUESTS, 'functions') });
      mkdirSync(counts);
      await execa(counted, { env: { GOCOVERDIR: counts } });
      const { stdout } = await go('tool', 'covdata', 'func', `-i=${counts}`);
      const covered = new Map(
        [...stdout.matchAll(/(\w+\/\w+\.go:\d+):\s+\S+\s+([\d.]+)%/g)].map(([, place, percent]) => [
          place,
          Number(percent) > 0,
        ]),
      );

      const guests = new ScriptedGuests(1, ['main', 'regexp']);
      const program = await loadGuest({ file: plain, args: [] });
      await guests.play(() => guests.start(guests.n1, program, 1000));
      const seen = (guests.sight?.all() ?? []).flatMap(({ name, file, line, firstUs, mayHaveRun, isListed }) => {
        const isCovered = covered.get(`${file?.split('/').slice(-2).join('/')}:${line}`);
        const hasRun = firstUs !== undefined;
        return !isListed || isCovered === undefined ? [] : { name, isCovered, hasRun, isSure: hasRun || !mayHaveRun };
      });
      const sure = seen.filter(({ isSure }) => isSure);
      expect(sure.filter(({ isCovered, hasRun }) => isCovered !== hasRun)).toEqual([]);
      expect(sure.filter(({ hasRun }) => hasRun).length).toBeGreaterThan(80);
      expect(sure.filter(({ hasRun }) => !hasRun).length).toBeGreaterThan(20);
    },
  );
});

nightly(it.skipIf(lacksTool('go')).each(['amd64', 'arm64']))(
  'an inlined function of Go begins where `go tool addr2line` finds its file: %s',
  async (GOARCH) => {
    const file = join(folder, `inlined-${GOARCH}`);
    await compileTo(file, { compiler: 'go', args: [], folder: 'native/functions', env: { GOARCH, CGO_ENABLED: '0' } });
    const calls = (goBodies(Elf.open(file) as Elf) ?? []).flatMap(({ inlined = [] }) => inlined);
    const input = calls.map(({ addresses }) => `${addresses[0]?.toString(16)}\n`).join('');
    const { stdout } = await execa('go', ['tool', 'addr2line', file], { input });
    expect(calls.length).toBeGreaterThan(1000);
    expect(stdout.match(/^.*(?=:-?\d+$)/gm)).toEqual(calls.map((call) => call.file));
  },
);
