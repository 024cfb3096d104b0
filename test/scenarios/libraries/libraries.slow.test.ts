import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parsePluginSpecs } from '../../../src/cli/flags/parse-plugins.js';
import { compileGo } from '../../../src/guests/go/compile.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { lacksRaftLibraries } from '../../support/libraries.js';
import { nightly, sized } from '../../support/nightly.js';
import { lacksGo, lacksPackages } from '../../support/requirements.js';

const environment = { catalogue: await loadCatalogue('.'), signal: new AbortController().signal };
const LACKS = { go: await lacksGo(), libraries: await lacksRaftLibraries(), packages: lacksPackages() };

describe.skipIf(LACKS.packages).each(['hashicorp-raft', 'etcd-raft'])('%s', (system) => {
  it.each(sized([1], [1, 2, 3]))('replaces its leader, takes snapshots and survives kills (seed %i)', async (seed) => {
    const once = { rounds: '1', duration: '3s' };
    const nemeses = [
      { name: 'membership', options: { ...once, change: 'leader', interval: '1s' } },
      { name: 'transfer', options: { ...once, interval: '6s' } },
      { name: 'kill', options: { ...once, interval: '10s' } },
    ];
    const systemOptions = { snapshotEntries: '10', trailingEntries: '10' };
    const options = runOptions({
      system,
      systemOptions,
      nodes: 3,
      workload: 'append',
      nemeses,
      timeLimitMs: 15_000,
      // With some seeds, the lower rate leaves too few operations under faults.
      rate: sized(10, 20),
      concurrency: sized(30, 60),
      seed,
    });
    const record = await performTrial(options, environment);
    const verdicts = Object.fromEntries(record.checks.map(({ checker, verdict }) => [checker, verdict]));
    expect(verdicts).toMatchObject({
      linearizability: 'valid',
      crashes: 'valid',
      evidence: 'valid',
      membership: 'valid',
      protocol: 'valid',
    });
    const facts = record.checks.find(({ checker }) => checker === 'raft-messages')?.facts;
    expect(facts?.judged).toBeGreaterThan(100);
    expect(facts?.['in part: DurableSurvivesRestart']).toBeGreaterThan(0);
    // Only etcd-raft must be valid. In hashicorp/raft, any leader change can trigger a known bug in its messages
    // (src/systems/finds.md).
    if (system === 'etcd-raft') expect(record.verdict).toBe('valid');
  });

  nightly(it)('runs as a Linux program too, where a fault can wait for its functions', async () => {
    const at = system === 'etcd-raft' ? 'appendEntry' : 'dispatchLogs';
    const nemeses = [{ name: 'stall', options: { at, duration: '40ms', interval: '200ms' } }];
    const options = runOptions({
      system,
      systemOptions: { native: true },
      nodes: 3,
      nemeses,
      timeLimitMs: 3000,
      seed: 1,
    });
    const { verdict, counts } = await performTrial(options, environment);
    expect(counts.faults.pause?.confirmed).toBeGreaterThan(3);
    expect(verdict).toBe('valid');
  });
});

describe.skipIf(LACKS.libraries)("a node of Debian's release", () => {
  const ONCE = 'rounds=1,duration=1s';
  async function runWith(system: string, systemOptions: Record<string, string>, faults: readonly string[]) {
    const nemeses = parsePluginSpecs('nemesis', faults.map((fault) => `${fault},${ONCE}`).join());
    const sizes = { nodes: 3, timeLimitMs: 9000, rate: 10, seed: 1 };
    const record = await performTrial(runOptions({ system, systemOptions, nemeses, ...sizes }), environment);
    expect(record.checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
    return record;
  }

  it('over etcd-raft stays in a joint configuration, demotes a voter, and applies slowly on another goroutine', async () => {
    const { counts, checks } = await runWith(
      'etcd-raft',
      { release: '3.4.23', loop: 'apart', changes: 'joint', syncCommit: 'false' },
      [
        'membership:change=joint,interval=1ms',
        'membership:change=learner,interval=4s',
        'disk:kind=slow-apply,delay=50ms,interval=7s',
      ],
    );
    expect(counts.faults).toMatchObject({ 'remove-member': { confirmed: 2 }, 'slow-apply': { confirmed: 1 } });
    expect(checks.find(({ checker }) => checker === 'membership')?.facts).toMatchObject({
      changes: 4,
      unfinished: 0,
    });
  });

  it("over hashicorp-raft uses the library's transport, returns with its disk, and survives a failed write", async () => {
    const options = {
      release: '1.1.2',
      transport: 'tcp',
      logStore: 'monotonic',
      chores: 'calls',
      electionTimeoutMs: '300ms',
    };
    const { counts, checks } = await runWith('hashicorp-raft', options, [
      'membership:change=remove,interval=1ms',
      'packet:kind=reset,interval=4s',
      'disk:kind=write-error,interval=6s',
    ]);
    expect(counts.faults).toMatchObject({ reset: { confirmed: 1 }, 'disk-error': { confirmed: 1 } });
    const messages = checks.filter(({ checker }) => checker === 'raft-messages');
    expect(messages).toMatchObject([{ verdict: 'valid', facts: { 'checked CommitQuorum': expect.any(Number) } }]);
    expect(checks.find(({ checker }) => checker === 'membership')?.facts).toMatchObject({
      changes: 2,
      unfinished: 0,
    });
  });
});

const UPGRADES = [
  ['hashicorp-raft', '1.6.0', '1.7.3'],
  ['etcd-raft', '3.5.21', '3.6.0'],
];

it.skipIf(LACKS.packages).each(UPGRADES.slice(0, sized(1, 2)))(
  '%s is upgraded from %s to %s',
  async (system, release, later) => {
    const nemeses = parsePluginSpecs('nemesis', `upgrade:to=release=${later},interval=2s,duration=4s,rounds=1`);
    const options = { system, systemOptions: { release }, nodes: 3, nemeses, timeLimitMs: 12_000, rate: 20, seed: 1 };
    const { facts, counts, checks } = await performTrial(runOptions(options), environment);
    expect(counts.faults.upgrade?.confirmed).toBeGreaterThan(0);
    expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
    // Those of the two programs, and that of the whole build.
    expect(new Set(String(facts.programHash).split(', ')).size).toBe(3);
  },
);

describe.skipIf(LACKS.libraries)('a checkout', () => {
  const runOver = (system: string, source: string) =>
    performTrial(
      runOptions({ system, systemOptions: { source }, nodes: 3, nemeses: [], timeLimitMs: 3000, seed: 1 }),
      environment,
    );

  it('takes the place of the library, so that a bug in it is found', async () => {
    vi.stubEnv('GO111MODULE', 'off');
    const source = mkdtempSync(join(tmpdir(), 'assay-test-checkout-'));
    onTestFinished(() => rmSync(source, { recursive: true }));
    cpSync('/usr/share/gocode/src/github.com/hashicorp/raft', source, { recursive: true });
    const file = join(source, 'commitment.go');
    writeFileSync(file, readFileSync(file, 'utf8').replace('matched[(len(matched)-1)/2]', 'matched[len(matched)-1]'));
    const { checks } = await runOver('hashicorp-raft', source);
    expect(checks.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))).toContain('CommitQuorum');
  });

  it('must be of that library', async () => {
    await expect(runOver('etcd-raft', '/usr/share/gocode/src/github.com/hashicorp/raft')).rejects.toMatchObject({
      message: expect.stringContaining('does not contain a supported version of the library'),
      wayOut: expect.stringContaining('go.etcd.io/raft/v3'),
    });
  });
});

describe('a folder of Go', () => {
  function programWith(files: Readonly<Record<string, string>>): string {
    const root = mkdtempSync(join(tmpdir(), 'assay-test-go-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'program'));
    for (const [name, text] of Object.entries(files)) writeFileSync(join(root, 'program', name), text);
    return join(root, 'program');
  }

  it('says how to get Go if that is missing', async () => {
    vi.stubEnv('PATH', '/nowhere');
    await expect(compileGo(programWith({}))).rejects.toMatchObject({
      message: expect.stringContaining('no command `go`'),
      wayOut: expect.stringContaining('go.dev/dl'),
    });
  });

  it("names the user's checkout if Go is missing, not the temporary copy of the program", async () => {
    vi.stubEnv('PATH', '/nowhere');
    const folder = programWith({ 'go.mod': 'module example.com/lib\n\ngo 1.21\n', 'lib.go': 'package lib\n' });
    const layouts = [{ module: 'example.com/lib', has: 'package lib' }];
    const checkout = { folder, imported: 'example.com/lib', layouts, variants: [] };
    await expect(compileGo(programWith({ 'go.mod': 'module mine\n\ngo 1.21\n' }), { checkout })).rejects.toThrow(
      `the node over ${folder} is a Go program, but there is no command`,
    );
  });

  it.skipIf(LACKS.go)("is built over a later version of its library, with that one's dependencies", async () => {
    vi.stubEnv('GOPROXY', 'off');
    const library = programWith({
      'go.mod':
        'module example.com/lib/v2\n\ngo 1.21\n\nrequire dep v0.0.0\n\nreplace dep => ' +
        programWith({ 'go.mod': 'module dep\n', 'dep.go': 'package dep\n\nconst Word = "of the checkout"\n' }),
      'lib.go': 'package lib\n\nimport "dep"\n\nconst Later = dep.Word\n',
    });
    const folder = programWith({
      'go.mod': 'module mine\n\ngo 1.21\n\nrequire example.com/lib v1.0.0\n',
      'main.go': '//go:build later\n\npackage main\n\nimport "example.com/lib"\n\nfunc main() { println(lib.Later) }\n',
    });
    const layouts = [{ module: 'example.com/lib/v2', has: 'package lib' }];
    const checkout = {
      folder: library,
      imported: 'example.com/lib',
      layouts,
      variants: [{ has: 'Later', tag: 'later' }],
    };
    const module = await compileGo(folder, { checkout, out: join(folder, 'out.wasm') });
    expect(readFileSync(module).includes('of the checkout')).toBe(true);
  });

  it.skipIf(LACKS.go)("names Debian's package of a library that cannot be loaded", async () => {
    vi.stubEnv('GOPROXY', 'off');
    const folder = programWith({
      'go.mod': 'module mine\n\ngo 1.21\n\nrequire example.com/absent v1.0.0 // Debian: golang-absent-dev 1.0.0\n',
      'main.go': 'package main\n\nimport _ "example.com/absent"\n\nfunc main() {}\n',
    });
    await expect(compileGo(folder)).rejects.toMatchObject({
      wayOut: expect.stringContaining('apt-get install golang-absent-dev'),
    });
  });

  nightly(it.skipIf(LACKS.go))('is compiled again only if a source has changed, also by several at once', async () => {
    const main = (word: string) => `package main\n\nfunc main() { println("${word}") }\n`;
    const folder = programWith({ 'go.mod': 'module mine\n\ngo 1.21\n', 'main.go': main(String(Date.now())) });
    const [first, second] = await Promise.all([compileGo(folder), compileGo(folder)]);
    expect(second).toBe(first);
    writeFileSync(join(folder, 'main.go'), main('other'));
    expect(await compileGo(folder)).not.toBe(first);
    rmSync(first);
  });
});
