import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { readRecorded } from '../support/read-recorded.js';

const RUN = [
  'run',
  'raft',
  '--nemesis',
  'partition',
  '--time-limit',
  '5s',
  '--seed',
  '3',
  ...sized(['--rate', '20'], []),
];

describe('assay spec trace', () => {
  it("checks a run's trace, and a file with a part of it, against the specification", async () => {
    const folder = temporaryFolder();
    await quickAssay(folder, RUN);
    const whole = await quickAssay(folder, ['spec', 'trace', 'results/latest']);
    expect(whole.stdout).toMatch(
      /^ {2}valid raft-steps: All [\d,]+ events of 5 nodes are steps of the specification\.$/m,
    );
    expect(whole.exitCode).toBe(0);

    const run = readdirSync(join(folder, 'results')).find((name) => name.startsWith('20')) ?? '';
    for (const [command, name] of [
      [['spec', 'trace'], 'latest'],
      [['spec', 'trace'], run],
      [['check'], 'latest'],
      [['check'], run],
    ] as const) {
      const named = await quickAssay(folder, [...command, name]);
      expect(named.stdout).toMatch(/^ {2}valid raft-steps: /m);
      expect(named.stdout).toContain(run);
    }

    const noted = await quickAssay(folder, ['spec', 'trace', run, '--spec', 'raft', '--nodes', '3', '--json']);
    expect(JSON.parse(noted.stdout).notes).toEqual([
      'Not used: --nodes 3, because this run had 5 nodes.',
      'checked against the specification of raft, with the options of this run of raft',
    ]);
    const other = await quickAssay(folder, [
      'spec',
      'trace',
      'results/latest',
      '--system',
      'pbft',
      '--results',
      'results',
    ]);
    expect(other.stderr).toMatch(
      /^Not used: --results, .*\nNot used: --system pbft, because this is a run of raft\.$/m,
    );
    expect(other.exitCode).toBe(0);
    const contradicted = await quickAssay(folder, ['spec', 'trace', 'latest', '--spec', 'pbft']);
    expect(contradicted.stderr).toContain('is a step of raft, so the specification of pbft cannot check the trace');
    expect(contradicted.exitCode).toBe(254);

    const lines = readRecorded(join(folder, 'results/latest/trace.ndjson')).split('\n').slice(0, 2000);
    writeFileSync(join(folder, 'part.ndjson'), `${lines.join('\n')}\n`);
    const part = await quickAssay(folder, ['spec', 'trace', 'part.ndjson', '--json']);
    expect(JSON.parse(part.stdout)).toMatchObject({
      verdict: 'valid',
      events: 2000,
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    });

    const advances = lines.filter((line) => line.includes('"AdvanceCommit"')).slice(3);
    const changed = lines.filter((line) => !advances.includes(line));
    writeFileSync(join(folder, 'changed.ndjson'), `${changed.join('\n')}\n`);
    const broken = await quickAssay(folder, ['spec', 'trace', 'changed.ndjson']);
    expect(broken.stdout).toContain(
      'was expected to apply nothing, because it has applied everything up to its commit index.',
    );
    expect(broken.exitCode).toBe(1);

    writeFileSync(join(folder, 'start.ndjson'), `${lines.filter((line) => line.includes('"InitState"')).join('\n')}\n`);
    const start = await quickAssay(folder, ['spec', 'trace', 'start.ndjson']);
    expect(start.stdout).toContain('has too little information to check any rule');
    expect(start.exitCode).toBe(2);
  });

  it('reads one file per node, lists what was not recorded, and rejects a file that is no trace', async () => {
    const folder = temporaryFolder();
    const event = (node: string, name: string, fields: object = {}) =>
      `${JSON.stringify({ kind: 'trace', node, name, term: 1, ...fields })}\n`;
    const [a, b] = ['a', 'b'].map(
      (node) => `${event(node, 'InitState')}${event(node, 'BecomeCandidate', { term: 2 })}`,
    );
    writeFileSync(join(folder, 'a.ndjson'), `${a}${event('a', 'BecomeLeader', { term: 2 })}`);
    writeFileSync(join(folder, 'b.ndjson'), `${b}${event('b', 'UpdateTerm', { term: 3 })}`);
    const valid = await quickAssay(folder, ['spec', 'trace', 'a.ndjson', 'b.ndjson', '--spec', 'raft']);
    expect(valid.stdout).toMatch(
      /valid raft-partial: All 6 steps of 2 nodes .*\n {2}Not recorded: roles, votes, .*\n {2}Not checked: /,
    );
    expect(valid.stdout.match(/VoteOnce/g)).toHaveLength(1);
    expect(valid.stdout).toMatch(
      /^ {2}Checked: .*ElectionSafety.*\n {2}To check more rules, the trace needs: .* \(\d+ rules\), /m,
    );
    expect(valid.exitCode).toBe(0);

    writeFileSync(join(folder, 'b.ndjson'), `${b}${event('b', 'BecomeLeader', { term: 2 })}`);
    const invalid = await quickAssay(folder, ['spec', 'trace', 'a.ndjson', 'b.ndjson']);
    expect(invalid.stdout).toContain('ElectionSafety (§5.2): At most one leader can be elected in a given term.');
    expect(invalid.exitCode).toBe(1);

    writeFileSync(join(folder, 'b.ndjson'), '{"kind":"trace","node":"b"}\n');
    const bad = await quickAssay(folder, ['spec', 'trace', 'b.ndjson']);
    expect(bad.stderr).toContain('b.ndjson, line 1 is not a line of assay-trace/1: name');
    expect(bad.exitCode).toBe(254);
  });

  it.each([
    [['nowhere.ndjson'], 'there is no file nowhere.ndjson\nName a file, or a run'],
    [['latest'], 'there is no file latest\nName a file, or a run'],
    [
      ['a.ndjson', './a.ndjson'],
      './a.ndjson is named twice\nName each file once: otherwise its steps would count twice.',
    ],
    [['a.ndjson', 'runs'], 'runs is a folder: only one run is checked at a time\nPass only that folder.'],
    [['a.ndjson', 'b.ndjson', '--system', 'raft'], '--system takes a single file\nName one file, or use --spec'],
    [['a.ndjson', '--spec', 'rft'], 'there is no specification "rft" for traces\nDid you mean "raft"?'],
    [['a.ndjson', 'b.ndjson', '--nodes', '1'], 'the trace mentions 2 nodes (a, b), more than --nodes 1\nLeave --nodes'],
  ])('says what is wrong with %j, and ends with 254', async (args, message) => {
    const folder = temporaryFolder();
    mkdirSync(join(folder, 'runs'));
    for (const node of ['a', 'b']) {
      const event = { kind: 'trace', node, name: 'InitState', term: 1 };
      writeFileSync(join(folder, `${node}.ndjson`), `${JSON.stringify(event)}\n`);
    }
    const { exitCode, stderr, stdout } = await quickAssay(folder, ['spec', 'trace', ...args]);
    expect(stderr).toContain(message);
    expect(stdout).toBe('');
    expect(exitCode).toBe(254);
  });
});
