import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { isCentral, originOfSource } from '../../../../src/guests/linux/places/own-code.js';
import { codeLocationsIn, type FunctionFilter } from '../../../../src/guests/linux/places/places.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../../support/native.js';
import { sized } from '../../../support/nightly.js';

const folder = buildFolder();

/** Writes the files, and returns a function that runs a command among them. */
function project(name: string, files: Readonly<Record<string, string>>) {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name, path)), { recursive: true });
    writeFileSync(join(folder, name, path), text);
  }
  return (command: string) => execa(command, { cwd: join(folder, name), shell: true });
}

function seenIn(path: string, choice?: FunctionFilter) {
  const { functions, limits } = codeLocationsIn(join(folder, path), (each) => each, choice);
  const names = functions.map(({ name, isExtra }) => (isExtra ? `extra ${name}` : name));
  return { names: names.sort(), said: limits.join(' ') };
}

it.each([
  ['/home/ann/kv/src/store.rs', 'own'],
  ['/home/ann/kv/include/kv/store.h', 'own'],
  ['/home/ann/kv/libs/small/include/small/vector.h', 'own'],
  ['/home/ann/kv/src/external_api.cc', 'own'],
  ['/usr/share/cargo/registry/regex-1.7.1/src/exec.rs', 'regex'],
  ['/home/ann/.cargo/registry/src/index.crates.io-1949cf8c6b5b557f/md-5-0.10.6/src/lib.rs', 'md-5'],
  ['/usr/local/cargo/registry/src/index.crates.io-1949cf8c6b5b557f/ring-0.17.8/crypto/mem.c', 'ring'],
  ['/home/ann/.cargo/git/checkouts/sled-0123456789abcdef/89abcde/src/tree.rs', 'sled'],
  ['log-0.4.21/src/lib.rs', 'log'],
  ['/home/ann/kv/vendor/bytes/src/buf.rs', 'bytes'],
  ['/home/ann/kv/third_party/json.hpp', 'json'],
  ['/home/ann/kv/build/_deps/fmt-src/src/format.cc', 'fmt'],
  ['/usr/include/boost/asio/io_context.hpp', 'boost'],
  ['/opt/conda/include/absl/base/call_once.h', 'absl'],
  ['/opt/gcc/include/c++/14/bits/vector.tcc', 'standard'],
  ['/usr/include/stdlib.h', 'standard'],
  ['/usr/src/rustc-1.63.0/library/core/src/option.rs', 'standard'],
  ['/rust/deps/hashbrown-0.15.2/src/raw/mod.rs', 'standard'],
])('the folder of %s tells whose it is', (file, expected) => {
  const origin = originOfSource(file, '/home/ann/kv/src/main.rs');
  expect(typeof origin === 'string' ? origin : origin.library).toBe(expected);
});

it.each(['/home/ann/external/kv', '/home/ann/deps', '/usr/share/cargo/registry/kv-1.0.0'])(
  'a program in %s is no library',
  (root) => {
    expect(originOfSource(`${root}/store/log.rs`, `${root}/src/main.rs`)).toBe('own');
    expect(originOfSource(`${root}/src/log.rs`, `${root}/src/main.rs`)).toBe('own');
    expect(originOfSource(`${root}/vendor/a/src/lib.rs`, `${root}/src/main.rs`)).toMatchObject({ library: 'a' });
  },
);

it('only whole words make a function of a large program central', () => {
  const names = ['saveDraft', 'Aircraft::land', 'makeSelection', 'walk', 'RaftLog::append', 'start_election'];
  expect(names.filter((name) => isCentral({ name }))).toEqual(['RaftLog::append', 'start_election']);
  expect(isCentral({ name: 'apply', file: '/src/db/repl/oplog.cpp' })).toBe(true);
});

describe.skipIf(await lacksSupervisor())(
  'a program counts with its libraries for consensus, and without its others',
  () => {
    it.skipIf(lacksTool('go'))('in Go, by their modules', async () => {
      const library = (name: string, file: string) => ({
        [`${name}/go.mod`]: `module example.org/${name}\n`,
        [`${name}/${file}`]: `package ${name}\n//go:noinline\nfunc Save() { println() }\n`,
      });
      const names = ['draft', 'thunderbolt', 'quorum'];
      await project('go', {
        ...library('draft', 'draft.go'),
        ...library('thunderbolt', 'walk.go'),
        ...library('quorum', 'paxos.go'),
        'go.mod': `module example.org/kv\n${names.map((name) => `require example.org/${name} v1.0.0\nreplace example.org/${name} => ./${name}\n`).join('')}`,
        'main.go': `package main\n${names.map((name) => `import "example.org/${name}"\n`).join('')}func main() { ${names.map((name) => `${name}.Save();`).join('')} }\n`,
      })('go build -buildvcs=false -trimpath -ldflags="-s -w" -o kv');
      expect(seenIn('go/kv')).toEqual({
        names: ['example.org/quorum.Save', 'main.main'],
        said: expect.stringMatching(
          /^The count leaves out 2 libraries \(example.org\/draft, example.org\/thunderbolt\)/,
        ),
      });
      expect(seenIn('go/kv', { awaited: ['draft.Save'] }).names).toContain('extra example.org/draft.Save');
      expect(seenIn('go/kv', { packages: ['draft'] }).names).toEqual(['example.org/draft.Save']);
    });

    it.skipIf(lacksTool('rustc')).each(sized([''], ['', '-g']))('in Rust, by their folders: "%s"', async (flag) => {
      const code = '#[inline(never)] pub fn save(list: &[u8]) -> u8 { list[list[0] as usize] }';
      const crates = {
        draft: `${folder}/rust${flag}/cargo/registry/draft-1.0.0/src/lib.rs`,
        quorum: `${folder}/rust${flag}/home/registry/src/index/quorum-0.2.0/src/raft.rs`,
        quiet: `${folder}/rust${flag}/cargo/registry/quiet-1.0.0/src/lib.rs`,
        store: 'crates/store/src/lib.rs',
      };
      const names = Object.keys(crates);
      const run = project(`rust${flag}`, {
        ...Object.fromEntries(Object.values(crates).map((path) => [path.replace(`${folder}/rust${flag}/`, ''), code])),
        'cargo/registry/quiet-1.0.0/src/lib.rs': '#[inline(never)] pub fn save(list: &[u8]) -> u8 { list.len() as u8 }',
        'src/kv.rs': `fn main() { let list = std::fs::read("x").unwrap(); print!("{}", ${names.map((name) => `${name}::save(&list)`).join('^')}); }`,
      });
      for (const [name, path] of Object.entries(crates))
        await run(`rustc -O ${flag} --crate-type=lib --crate-name=${name} ${path}`);
      await run(`rustc -O ${flag} --edition=2021 -L. ${names.map((name) => `--extern ${name}`).join(' ')} src/kv.rs`);
      const { names: seen, said } = seenIn(`rust${flag}/kv`);
      expect(seen).toEqual(['kv::main', 'quorum::save', 'store::save']);
      expect(said).toMatch(/leaves out 2 libraries \((draft, quiet|quiet, draft)\)/);
    });

    it.skipIf(lacksTool('rustc'))('in Rust, with the crate in its own src/lib.rs, whatever its name', async () => {
      const run = project('root', {
        'src/lib.rs': 'pub fn save(list: &[u8]) -> u8 { list[0] }',
        'src/kv.rs': 'fn main() { store::save(&[1]); }',
      });
      await run('rustc --crate-type=lib --crate-name=store src/lib.rs');
      await run('rustc -Cprefer-dynamic -L. --extern store src/kv.rs');
      expect(seenIn('root/kv').names).toEqual(['kv::main', 'store::save']);
    });

    it('in C, by their folders, and without a static libc', async () => {
      const code = (name: string) => `int puts(const char *); void ${name}(void) { puts(__FILE__); }`;
      const run = project('c', {
        'deps/draft/draft.c': code('save'),
        'deps/quorum/raft_log.c': code('append'),
        'log.c': code('note'),
        'main.c': 'void save(void), append(void), note(void); int main(void) { save(); append(); note(); }',
      });
      await run('cc -g -static -o whole *.c deps/*/*.c && cc -c log.c && cc -g -o part main.c log.o deps/*/*.c');
      expect(seenIn('c/whole')).toEqual({
        names: ['append', 'main', 'note'],
        said: 'The count leaves out 1 library (draft); to include libraries, set `packages` in the adapter.',
      });
      expect(seenIn('c/part').said).toMatch(/^A part of part has no debug information \(note\), .* with `-g`/);

      await run('cc -shared -o libdraft.so deps/draft/*.c && cc -shared -o libquorum.so deps/quorum/*.c');
      expect(seenIn('c/libdraft.so', { role: 'library' }).names).toEqual([]);
      expect(seenIn('c/libquorum.so', { role: 'library' }).names).toEqual(['append']);
      expect(seenIn('c/libquorum.so', { role: 'library' }).said).toMatch(/^libquorum.so has no debug information/);
    });
  },
);

it.skipIf((await lacksSupervisor()) || lacksTool('rustc') || process.arch !== 'x64')(
  'an inlined async fn with a loop has one entry',
  async () => {
    await project('async', {
      'kv.rs': `#[inline(always)] async fn save(mut left: u8) { while left > 0 { left >>= 1 } }
      fn main() { let _task: &dyn std::future::Future<Output = ()> = &save(3); }`,
    })('rustc -g -Cprefer-dynamic --edition=2021 kv.rs');
    expect(codeLocationsIn(join(folder, 'async/kv'), (path) => path).entries.get('kv::save')).toHaveLength(1);
  },
);
