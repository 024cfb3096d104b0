import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createPatch } from 'diff';
import { execaSync } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { matchChange } from '../../../../../src/campaign/runs/observers/match-change.js';
import { changedFilesIn } from '../../../../../src/campaign/strategies/hunt/change/parse-diff.js';
import { readChange } from '../../../../../src/campaign/strategies/hunt/change/read-change.js';
import type { CampaignRecord } from '../../../../../src/results/store/campaign-record.js';
import type { ChangedFile } from '../../../../../src/results/store/change.js';
import { describeChange } from '../../../../../src/results/words/describe-change.js';
import { temporaryFolder } from '../../../../support/program.js';

const GO = `package kv

type Store struct {
	mu sync.Mutex
	a, b, c int
	d int
	e int
}

// Put stores.
func (s *Store) Put(
	key string,
) error {
	s.mu.Lock()
	defer s.mu.Unlock()
Again:
	go func() {
		s.flush()
	}()
	s.log.Debug("stored")
	return nil
}

type Entry struct {
	a int
	b int
	c int
	d int
	last int
}

func unused() {
	a()
	b()
	c()
	dead()
}

func (s *Store) flush() {
	s.file.Sync()
}
`;

const RUST = `impl<F: Fn(u8)> Log for Disk<F>
where
    F: Send,
{
    const LIMIT: u8 = 1;

    /// Appends.
    async fn append(&self) {
        let a = 1;
        if a > 0 {
            self.write();
        }
    }
}

#[cfg(test)]
mod tests {
    fn checks() {
        assert!(true);
    }
}
`;

const JAVA = `package org.acme;

public class Log
    extends Base {
  @Override
  public synchronized void append(Entry entry)
      throws IOException {
    check(entry);
    all.forEach(each ->
        write(each));
    flush();
    /*
     * In bytes.
     */
    used = 2
        * size;
  }

  private int limit = 1;
}
`;

const C = `static struct entry *
find(int key)
{
#ifdef CACHED
    *last = key;
#endif
    return look(key);
}
`;

/** A source, its path in the repository, the path that the program has for it, and its functions by their first words. */
const PROGRAM = {
  go: [
    GO,
    'server/kv/store.go',
    '/go/pkg/mod/acme.io/db/server/v3@v3.1.0/kv/store.go',
    {
      'kv.(*Store).Put': 'Put(',
      'kv.(*Store).Put#lock1': 'Put(',
      'kv.(*Store).Put.func1': 'go func',
      'kv.(*Store).flush': 'flush() {',
    },
  ],
  rust: [
    RUST,
    'log/src/disk.rs',
    '/cargo/registry/src/x/log-0.9.7/src/disk.rs',
    {
      '<log::Disk<F> as log::Log>::append': 'fn append',
      '<log::Disk<F> as log::Log>::append::{closure#0}': 'fn append',
    },
  ],
  java: [
    JAVA,
    'server/src/main/java/org/acme/Log.java',
    'org/acme/Log.java',
    {
      'org/acme/Log.append': 'check(',
      'org/acme/Log.lambda$append$0': 'write(',
    },
  ],
  c: [C, 'table.c', '/build/table.c', { find: 'find(' }],
} as const;

type Language = keyof typeof PROGRAM;

function functionsOf(text: string, file: string, starts: Readonly<Record<string, string>>) {
  return Object.entries(starts).map(([name, start]) => ({
    name,
    package: 'kv',
    file,
    line: text.slice(0, text.indexOf(start)).split('\n').length,
    isListed: !/#|\.func\d/.test(name),
  }));
}

/** As git writes it, with a heading after each `@@`. */
function diffOf(path: string, before: string, after: string, context: number): string {
  return createPatch(path, before, after, undefined, undefined, { context }).replace(/^@@ -(\d+).*/gm, (line, from) => {
    const above = before.split('\n').slice(0, Number(from) - 1);
    return `${line} ${above.findLast((each) => /^[a-z]/.test(each)) ?? ''}`;
  });
}

async function changed(language: Language, old: string, now: string, context: number) {
  const [text, path, file, starts] = PROGRAM[language];
  const after = text.replace(old, now);
  expect(after).not.toBe(text);
  return matchChange(await changedFilesIn(diffOf(path, text, after, context)), functionsOf(after, file, starts));
}

describe.each([3, 1000])('with %i lines of context, a change', (context) => {
  it.each([
    ['go', 'return nil', 'return err', 'kv.(*Store).Put'],
    ['go', '\tkey string', '\tkey []byte', 'kv.(*Store).Put'],
    ['go', '\t\ts.flush()\n', '', 'kv.(*Store).Put'],
    ['go', '\ts.file.Sync()\n', '', 'kv.(*Store).flush'],
    ['rust', 'self.write()', 'self.skip()', '<log::Disk<F> as log::Log>::append'],
    ['java', '    flush();\n', '', 'org/acme/Log.append'],
    ['java', 'synchronized ', '', 'org/acme/Log.append'],
    ['c', '*last = key', '*last = 0', 'find'],
    ['c', '*last = key', '* last = 0', 'find'],
    ['c', '#ifdef', '#ifndef', 'find'],
    ['go', 'Again:\n', '', 'kv.(*Store).Put'],
    ['go', '\ts.file.Sync()\n', '\t/*\n\ts.file.Sync()\n\t*/\n', 'kv.(*Store).flush'],
    ['rust', '1;\n        if', '1;\n        #[cfg(unix)]\n        if', '<log::Disk<F> as log::Log>::append'],
    ['java', '    flush();', '    /* Now. */ flush(1);', 'org/acme/Log.append'],
    ['java', '* size', '* count', 'org/acme/Log.append'],
  ] as const)('in %s from %j to %j touches only %s', async (language, old, now, name) => {
    expect((await changed(language, old, now, context)).map((each) => each.name)).toEqual([name]);
  });

  it.each([
    ['go', 'Put stores.', 'Put keeps.'],
    ['go', 'return nil', 'return  nil // Done.'],
    ['java', 'In bytes.', 'In words.'],
    ['go', 'last int', 'last uint'],
    ['go', 'dead()', 'gone()'],
    ['go', 'func unused() {\n\ta()\n\tb()\n\tc()\n\tdead()\n}\n\n', ''],
    ['rust', 'assert!(true)', 'assert!(1 > 0)'],
  ] as const)('in %s from %j to %j touches no function of the program', async (language, old, now) => {
    expect(await changed(language, old, now, context)).toEqual([]);
  });
});

it('a changed function has its locks and its closures, and a changed field or constant is none', async () => {
  const [put] = await changed('go', 's.flush()', 's.flush(); s.count++', 1000);
  expect(put).toMatchObject({
    places: ['kv.(*Store).Put', 'kv.(*Store).Put#lock1', 'kv.(*Store).Put.func1'],
  });
  expect(await changed('java', 'limit = 1', 'limit = 2', 1000)).toEqual([]);
  expect(await changed('rust', 'u8 = 1', 'u8 = 2', 1000)).toEqual([]);
});

it('a path means the file that has the declarations, even in a module with another name', async () => {
  const after = GO.replace('return nil', 'return err');
  const files = await changedFilesIn(diffOf('server/store.go', GO, after, 3));
  const namesake = { name: 'cache.Get', package: 'cache', file: 'lib/cache/store.go', line: 11, isListed: true };
  const own = functionsOf(after, 'example.com/db/store.go', PROGRAM.go[3]);
  expect(matchChange(files, [namesake, ...own]).map(({ name }) => name)).toEqual(['kv.(*Store).Put']);
  expect(matchChange(files, [namesake])).toEqual([]);
});

it('the summary names the changed lines that are in no function, and the sources whose lines the diff lacks', async () => {
  const after = `#define CACHED\n${C.replace('look(', 'seek(')}`;
  const binary = 'diff --git a/log.c b/log.c\nindex 1a..2b 100644\nBinary files a/log.c and b/log.c differ\n';
  const files = [...(await changedFilesIn(diffOf('table.c', C, after, 1000))), ...(await changedFilesIn(binary))];
  const matched = matchChange(files, functionsOf(after, 'table.c', PROGRAM.c[3]));
  const functions = matched.map((each) => ({ ...each, reach: 'faults', episodes: 1 }));
  const record = { search: { change: { since: 'a.diff', files } }, hunt: { changed: { functions } } };
  expect(describeChange(record as unknown as CampaignRecord)?.unmatched).toBe(
    'Assay cannot tell which function has changed at table.c:1 and log.c (the diff lacks its lines).',
  );
});

describe('--changed-since', () => {
  const headingsIn = (files: readonly ChangedFile[]): string[] =>
    files.flatMap(({ path, blocks }) => blocks.map(({ heading }) => `${path}: ${heading}`));
  const notes: string[] = [];
  const read = (given: string) => readChange(given, (note) => notes.push(note));

  /** A repository that is the working folder, with the branch `main` and the branch `work`, which is checked out. */
  function repository() {
    const folder = temporaryFolder();
    const write = (path: string, text: string | Buffer): string => {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
      return join(folder, path);
    };
    const settings = ['user.name=Tester', 'user.email=tester@example.com', 'commit.gpgsign=false'];
    const git = (command: string): string =>
      execaSync('git', [...settings.flatMap((each) => ['-c', each]), ...command.split(' ')], { cwd: folder }).stdout;
    const commit = (path: string, text: string): void => {
      write(path, text);
      git('add -A');
      git('commit -qm Change');
    };
    const enter = (path: string): void => {
      vi.stubEnv('GIT_DIR', join(folder, path, '.git'));
      vi.stubEnv('GIT_WORK_TREE', join(folder, path));
      onTestFinished(() => void vi.unstubAllEnvs());
    };
    git('init -q -b main');
    commit('kv/store.go', GO);
    git('checkout -qb work');
    return { folder, write, git, commit, enter };
  }

  it('takes the commits of a branch, a rename and what is not committed, but not the later work of the main branch', async () => {
    const { write, git, commit, enter } = repository();
    const base = git('rev-parse HEAD');
    git('checkout -q main');
    commit('table.c', C);
    git('checkout -q work');
    git('mv kv/store.go kv/größe.go');
    commit('kv/größe.go', GO.replace('return nil', 'return err'));
    write('kv/größe.go', GO.replace('return nil', 'return err').replace('Sync()', 'Close()'));
    write('src/disk.rs', 'impl Disk {\n    async fn append(&self) {\n        self.write();\n    }\n}\n');
    write('.gitattributes', '*.go -diff\n');
    git('config diff.noprefix true');
    enter('.');
    const { since, files } = await read('main');
    expect(since).toBe(base);
    expect(headingsIn(files)).toEqual([
      'kv/größe.go: func (s *Store) Put(',
      'kv/größe.go: func (s *Store) flush() {',
      'src/disk.rs: async fn append(&self) {',
    ]);
  });

  it('reads a series of patches in any encoding, and moves the lines that a later patch has moved', async () => {
    const { write, git, commit } = repository();
    const once = GO.replace('Sync()', 'Close()');
    commit('kv/store.go', once);
    const twice = once.replace('package kv\n', `package kv\n${'\n'.repeat(30)}`);
    commit('kv/store.go', twice);
    git(`commit -q --amend -F ${write('.git/message', 'Move\n\n--- notes ---\n@@ here\n')}`);
    const series = `${git('format-patch --stdout main')}\n`;
    const forms = [series, `\uFEFF${series.replaceAll('\n', '\r\n')}`, Buffer.from(`\uFEFF${series}`, 'utf16le')];
    const logs = ['', ' --reverse', ' --oneline'].map((flag) => git(`log -p main..work${flag}`));
    for (const form of [...forms, git('diff --color=always main'), ...logs]) {
      const { files } = await read(write('change.diff', form));
      const matched = matchChange(files, functionsOf(twice, '/src/kv/store.go', PROGRAM.go[3]));
      expect(matched.map(({ name }) => name)).toEqual(['kv.(*Store).flush']);
    }
  });

  it('reads a new file that `diff -ru` only names, or else says that it lacks its lines', async () => {
    const { folder, write } = repository();
    write('new/table.c', C);
    const [old, fresh] = [join(folder, 'old'), join(folder, 'new')];
    const edit = `diff -ru ${old}/a.c ${fresh}/a.c\n--- ${old}/a.c\n+++ ${fresh}/a.c\n@@ -1 +1 @@\n-// a\n+// b\n`;
    const lone = [`${fresh}: table.c`, `${fresh}: log`, `${fresh}: notes.txt`, `${old}: removed.c`];
    const { files } = await read(write('change.diff', edit + lone.map((each) => `Only in ${each}\n`).join('')));
    expect(files.map(({ path }) => path)).toEqual([`${fresh}/table.c`, `${fresh}/log`]);
    expect(headingsIn(files)).toContain(`${fresh}/table.c: find(int key)`);
  });

  it('says what is wrong with its value, and how to go on', async () => {
    const { folder, write, git, commit, enter } = repository();
    commit('table.c', C);
    git(`clone -q --depth 1 --no-single-branch file://${folder} shallow`);
    const refused = (message: RegExp, wayOut: RegExp) => ({
      message: expect.stringMatching(new RegExp(`^--changed-since .*${message.source}`)),
      wayOut: expect.stringMatching(wayOut),
    });
    await expect(read(write('notes.txt', 'Some notes.\n'))).rejects.toMatchObject(
      refused(/as a unified diff/, /git diff/),
    );
    const cutOff = write('cut.diff', git('diff main').slice(0, -30));
    await expect(read(cutOff)).rejects.toMatchObject(refused(/line count did not match/, /git diff/));
    expect(await read(write('empty.diff', ''))).toMatchObject({ files: [] });

    enter('shallow');
    await expect(read('HEAD~1')).rejects.toMatchObject(refused(/no such revision/, /fetch --unshallow/));
    await expect(read('main')).rejects.toMatchObject(refused(/no such revision/, /Try origin\/main/));
    await expect(read('main..work')).rejects.toMatchObject(refused(/range/, /first revision/));
    expect(headingsIn((await read('origin/main')).files)).toContain('table.c: find(int key)');
    expect(notes).toEqual([expect.stringContaining('no common commit in this shallow clone')]);

    enter('kv');
    await expect(read('main')).rejects.toMatchObject(refused(/cannot read a repository/, /unified diff/));
  });
});
