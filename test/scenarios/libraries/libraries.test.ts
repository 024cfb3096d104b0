import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { compileGo } from '../../../src/backends/sim/guests/go/compile.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { performTrial } from '../../../src/run/trial.js';
import { lacksRaftLibraries } from '../../support/libraries.js';
import { nightly, sized } from '../../support/nightly.js';
import { lacksGo } from '../../support/requirements.js';

const environment = { catalogue: await loadCatalogue('.'), signal: new AbortController().signal };
const LACKS = { go: await lacksGo(), libraries: await lacksRaftLibraries() };

describe.skipIf(LACKS.libraries).each(['hashicorp-raft', 'etcd-raft'])('%s', (system) => {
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
      rate: 10,
      concurrency: 30,
      seed,
    });
    const record = await performTrial(options, environment);
    const verdicts = Object.fromEntries(record.checks.map(({ checker, verdict }) => [checker, verdict]));
    expect(verdicts).toMatchObject({
      linearizability: 'valid',
      crashes: 'valid',
      evidence: 'valid',
      protocol: 'valid',
    });
    expect(record.checks.find(({ checker }) => checker === 'raft-messages')?.facts.judged).toBeGreaterThan(100);
    // Any change of leader can show a bug of hashicorp/raft in its messages (src/systems/finds.md).
    if (system === 'etcd-raft') expect(record.verdict).toBe('valid');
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
