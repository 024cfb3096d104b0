import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunEvent } from '../../../../src/core/history/events.js';
import { openHistory } from '../../../../src/results/store/history-reader.js';
import { findHistory } from '../../../../src/results/store/sources/find.js';

const EDN =
  '{:process 0, :type :invoke, :f :read, :time 1000}\n{:process 0, :type :ok, :f :read, :value 1, :time 2000}\n';
const LOG = '0\t:invoke\t:read\tnil\n0\t:ok\t:read\t1\n';
/** A run as Jepsen and Maelstrom store it. */
const RUN = {
  'history.edn': EDN,
  'history.txt': LOG,
  'jepsen.log': LOG,
  'results.edn': '{:valid? true}\n',
  'test.jepsen': 'JEPSEN\0',
  'n1/node.log': 'a line\n'.repeat(20_000),
};
const operation = (client: number, call: number) =>
  `{"ClientId":${client},"Input":{"Type":"range","Range":{"Start":"k"}},"Call":${call},"Output":{"Revision":1},"Return":${call + 500}}`;
/** A report as etcd's robustness tests store it. */
const REPORT = {
  'client-1/operations.json': operation(1, 2000),
  'client-1/watch.json': '{"Request":{"Key":"a"},"Responses":[{"Time":3000}]}',
  'client-2/operations.json': operation(2, 1000),
  'server-n1/etcd.log': 'a line\n',
};

let root: string;
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'assay-sources-'));
});
afterAll(() => {
  rmSync(root, { recursive: true, force: true });
});

let folders = 0;
function folderOf(files: Readonly<Record<string, string | Uint8Array>>): string {
  const folder = join(root, `${folders++}`);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

async function tarOf(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name: `run/${name}` }, content);
  archive.finalize();
  const pieces: Buffer[] = [];
  for await (const piece of archive) pieces.push(piece as Buffer);
  return Buffer.concat(pieces);
}

/** The names of the files that are read, relative to their run's folder, and their events. */
async function found(...targets: string[]) {
  const sources = await findHistory(targets);
  const events: RunEvent[] = [];
  for await (const batch of (await openHistory(sources)).batches) events.push(...batch);
  return { names: sources.map(({ name }) => name.replace(`${root}/`, '').replace(/^\d+\//, '')), events };
}

describe('the history of one run', () => {
  it('is found in the folder of a Jepsen run, from its most detailed file', async () => {
    expect(await found(folderOf(RUN))).toMatchObject({ names: ['history.edn'], events: [{}, {}] });
    const { 'history.edn': _, ...others } = RUN;
    expect((await found(folderOf(others))).names).toEqual(['history.txt']);
    // A run that crashed leaves an empty history.edn, which is skipped.
    expect((await found(folderOf({ ...RUN, 'history.edn': '' }))).names).toEqual(['history.txt']);
    expect((await found(folderOf({ ...others, 'history.edn.gz': gzipSync(EDN) }))).names).toEqual(['history.edn.gz']);
  });

  it('is found through the link `latest`, and among the files of `latest/*`', async () => {
    const folder = folderOf(RUN);
    const store = folderOf({ 'README.md': 'runs' });
    symlinkSync(folder, join(store, 'latest'));
    expect((await found(join(store, 'latest'))).events).toHaveLength(2);
    const all = ['history.edn', 'history.txt', 'jepsen.log', 'results.edn', 'test.jepsen'];
    expect((await found(...all.map((name) => join(folder, name)))).names).toEqual(['history.edn']);
  });

  it("is joined from the clients' files of etcd's robustness tests", async () => {
    const { names, events } = await found(folderOf(REPORT));
    expect(names).toEqual(['client-1/operations.json', 'client-2/operations.json', 'client-1/watch.json']);
    expect(events.map(({ timeUs }) => timeUs)).toEqual([1, 1.5, 2, 2.5, 3, 3]);
  });

  it.each([
    ['tar', (bytes: Buffer) => bytes],
    ['tar.gz', gzipSync],
  ])('is read once from a run folder packed as %s', async (name, packed) => {
    const archive = join(folderOf({ x: '' }), `run.${name}`);
    writeFileSync(archive, packed(await tarOf(RUN)));
    const { names, events } = await found(archive);
    expect([names[0]?.endsWith(`run.${name}:run/history.edn`), names.length, events.length]).toEqual([true, 1, 2]);
    writeFileSync(archive, packed(await tarOf(REPORT)));
    expect((await found(archive)).events).toHaveLength(6);
  });

  it('is read only once from a zip', async () => {
    const folder = folderOf({ x: '' });
    cpSync(folderOf(RUN), join(folder, 'run'), { recursive: true });
    // Pack the zip with Python, which is available wherever the tests run.
    execFileSync('python3', ['-m', 'zipfile', '-c', 'run.zip', 'run'], { cwd: folder });
    const { names, events } = await found(join(folder, 'run.zip'));
    expect([names.length, events.length]).toEqual([1, 2]);
  });

  it('is joined from several files, ordered by their times, whatever numbers their clients have', async () => {
    const folder = folderOf({ 'a.edn': EDN, 'b.edn': EDN.replace('1000', '1500').replace('2000', '2500') });
    const { events } = await found(join(folder, 'a.edn'), join(folder, 'b.edn'));
    expect(events.map((event) => [event.timeUs, event.kind])).toEqual([
      [0, 'invoke'],
      [0.5, 'invoke'],
      [1, 'ok'],
      [1.5, 'ok'],
    ]);
    expect(new Set(events.map((event) => 'process' in event && event.process)).size).toBe(2);
    const clients = folderOf({ 'client-1/history.edn': EDN, 'client-2/history.edn': EDN });
    const names = ['client-1', 'client-2'].map((client) => join(clients, client, 'history.edn'));
    expect((await found(...names)).events).toHaveLength(4);
  });
});

describe('a store of Jepsen or Maelstrom', () => {
  const write = (process: number) =>
    `{:process ${process}, :type :invoke, :f :write, :value 1, :time 1000}\n{:process ${process}, :type :ok, :f :write, :value 1, :time 2000}\n`;
  const KEYED = {
    ...RUN,
    'independent/0/history.edn': write(0),
    'independent/0/results.edn': '{:valid? true}\n',
    'independent/[:a 1]/history.edn': write(1),
    'node-logs/n0.log': 'a line\n',
    'net-journal/0.fressian': '\0',
    'elle/G1c.txt': 'a cycle\n',
    'n2/history.txt': 'ls\n',
  };
  const below = (folder: string, files: Readonly<Record<string, string>>) =>
    Object.fromEntries(Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]));
  const glob = (folder: string) => readdirSync(folder).map((name) => join(folder, name));

  it('has one run, whatever folders the run has, and says which files were not read', async () => {
    const folder = folderOf({ ...KEYED, 'independent/a/b/independent/c/history.edn': EDN, 'retry.edn': EDN });
    const notes: string[] = [];
    expect(await findHistory([folder], { note: (text) => notes.push(text) })).toHaveLength(1);
    expect(notes).toEqual([expect.stringMatching(/^did not read 14 other files: independent\/, retry\.edn, /)]);
    expect((await found(...glob(folder))).names).toEqual(['history.edn']);
    const archive = join(folderOf({ x: '' }), 'run.tgz');
    writeFileSync(archive, gzipSync(await tarOf(KEYED)));
    expect((await found(archive)).names).toEqual(['run.tgz:run/history.edn']);
  });

  it('has one run if `latest` and `current` are links to it, copies of it, or broken', async () => {
    const store = folderOf({ ...below('lin-kv/2026', KEYED), ...below('lin-kv/latest', KEYED) });
    symlinkSync(join(store, 'lin-kv/2026'), join(store, 'latest'));
    symlinkSync(join(store, 'gone'), join(store, 'current'));
    expect((await found(store)).names).toEqual(['lin-kv/2026/history.edn']);
    expect((await found(...glob(store))).events).toHaveLength(2);
  });

  it('counts runs, not keys, also if the test is named independent', async () => {
    const store = folderOf({ ...below('independent/2025', KEYED), ...below('independent/2026', KEYED) });
    await expect(found(store)).rejects.toMatchObject({
      message: expect.stringContaining('histories of 2 runs'),
      wayOut: expect.stringMatching(/independent\/2026$/),
    });
  });

  it('gives the keys that the user names, each as an object of its own', async () => {
    const keys = join(folderOf(KEYED), 'independent');
    expect((await found(join(keys, '0'))).names).toEqual(['independent/0/history.edn']);
    for (const targets of [[keys], glob(keys), glob(keys).flatMap(glob)]) {
      const { events } = await found(...targets);
      expect(events.map((event) => 'key' in event && event.key)).toEqual(['0', '[:a 1]', '0', '[:a 1]']);
    }
  });

  it('shows by its independent/ that values are pairs [key value], even if the first records could mean otherwise', async () => {
    const history = { 'history.edn': write(0).replaceAll(':value 1', ':value [7 1]') };
    expect((await found(folderOf(history))).events[0]).toMatchObject({ value: [7, 1] });
    expect((await found(folderOf({ ...KEYED, ...history }))).events[0]).toMatchObject({ key: '7', value: 1 });
  });

  it('gives the file in the format that the user names, and the log if the history is an empty list', async () => {
    const [log] = await findHistory([folderOf(RUN)], { format: 'jepsen-log' });
    expect(log?.name).toMatch(/history\.txt$/);
    expect((await found(folderOf({ 'history.edn': '[]\n', 'jepsen.log': LOG }))).names).toEqual(['jepsen.log']);
  });
});

describe('a target that is not the history of one run', () => {
  it('is rejected with a list of the histories that were found', async () => {
    const runs = folderOf({ 'store/a/history.edn': EDN, 'store/b/history.edn': EDN });
    await expect(found(runs)).rejects.toThrow(/histories of 2 runs/);
    await expect(found(join(runs, 'store/a/history.edn'), join(runs, 'store/b/history.edn'))).rejects.toThrow(/2 runs/);
    await expect(found(folderOf({ 'a.edn': EDN, 'b.edn': EDN }))).rejects.toThrow(
      /2 files that may be histories: .*a\.edn/,
    );
    await expect(found(folderOf({ 'picture.png': 'x' }))).rejects.toThrow(/holds no history/);
    await expect(found(join(root, 'nowhere'))).rejects.toThrow(expect.objectContaining({ code: 'not-found' }));
  });

  it('may be several files that cannot be joined, because their formats differ or one has no times', async () => {
    const folder = folderOf({ 'a.edn': EDN, 'b.log': LOG, 'c.edn': EDN.replaceAll(/, :time \d+/g, '') });
    const [a = '', b = '', c = ''] = ['a.edn', 'b.log', 'c.edn'].map((name) => join(folder, name));
    await expect(found(a, b)).rejects.toThrow(/a\.edn is in the format jepsen-edn, .*b\.log in jepsen-log/);
    await expect(found(a, c)).rejects.toThrow(/c\.edn, line 1, column 1: the record has no time/);
  });

  it('may be a file that Node cannot decompress: the error names a command that can', async () => {
    const file = join(
      folderOf({ 'history.edn.xz': Buffer.from([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0, 0, 4]) }),
      'history.edn.xz',
    );
    await expect(found(file)).rejects.toThrow(
      expect.objectContaining({ wayOut: `Decompress it first: xz -dc ${file} | assay check -` }),
    );
  });
});
