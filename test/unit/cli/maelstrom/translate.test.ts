import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { TestCommand } from '../../../../src/cli/maelstrom/test-flags.js';
import { translate } from '../../../../src/cli/maelstrom/translate.js';
import { unusedInputNote } from '../../../../src/core/kernel/notes.js';
import { findPlugin, loadCatalogue } from '../../../../src/run/catalogue/catalogue.js';
import { parseOptions } from '../../../../src/run/catalogue/parse-options.js';
import { replayCommand } from '../../../../src/run/record/replay-command.js';
import { wordsOf as splitArguments } from '../../../../src/systems/maelstrom/arguments.js';
import { CHALLENGES, wordsOf } from '../../../support/fly-challenges.js';
import { temporaryFolder } from '../../../support/program.js';

const catalogue = await loadCatalogue(undefined);

/** The run for these words, and the notes about them. The system and the workload must accept their options. */
function translated(line: string | readonly string[]) {
  const notes: string[] = [];
  const session = {
    note: (text: string) => notes.push(text),
    noteUnused: (what: string, reason: string) => notes.push(unusedInputNote(what, reason)),
  };
  const words = typeof line === 'string' ? (line.match(/\S+/g) ?? []) : line;
  const command = new TestCommand(session).exitOverride().configureOutput({ outputError: () => {} });
  command.parse(['--bin', './node', '--seed', '1', ...words], { from: 'user' });
  const run = translate(command, catalogue, session);
  const system = findPlugin('system', run.system, catalogue.systems);
  parseOptions('system', system.options, run.systemOptions);
  const workload = system.ownWorkloads?.find(({ name }) => name === run.workload);
  return { ...run, parsed: workload && parseOptions('workload', workload.options, run.workloadOptions), notes };
}

describe("Maelstrom's flags", () => {
  it("have Maelstrom's defaults", () => {
    expect(translated('')).toMatchObject({
      system: 'maelstrom',
      systemOptions: { bin: './node', firstNode: '1' },
      workload: 'lin-kv',
      nodes: 5,
      concurrency: 5,
      rate: 5,
      timeLimitMs: 60_000,
      operationTimeoutMs: 1000,
      nemeses: [],
      notes: [],
    });
    expect(translated('-w txn-list-append').parsed).toMatchObject({
      isolation: 'strict-serializable',
      steps: 4,
      uses: 16,
    });
  });

  it.each([
    ['--node-count=3 --concurrency=4n -wecho', { nodes: 3, concurrency: 12, workload: 'echo' }],
    ['--concurrency 7 --time-limit 3 --rate 0.5', { concurrency: 7, timeLimitMs: 3000, rate: 0.5, recoveryMs: 60_000 }],
    ['--rate 1 --rate 2', { rate: 2 }],
    ['--latency 250 --latency-dist uniform', { systemOptions: { latency: '250ms', latencyDist: 'uniform' } }],
    ['--latency 250', { operationTimeoutMs: 2500 }],
    ['--latency 900 -w echo', { operationTimeoutMs: 5000 }],
    ['--nodes n1,n2', { nodes: 2, systemOptions: { firstNode: '1' } }],
    ['-n n1 --node n2 -n n3', { nodes: 3 }],
    ['-w broadcast --topology tree4', { systemOptions: { topology: 'tree4' } }],
    ['--availability 0.9 --durable', { systemOptions: { availability: '0.9', durable: 'true' } }],
    ['-w kafka --key-count 2 --max-writes-per-key 9', { parsed: { keys: 2, uses: 9 } }],
    ['-w txn-list-append --max-txn-length 2 --key-count 3', { parsed: { steps: 2, keys: 3 } }],
    ['-w txn-rw-register --consistency-models serializable,PL-2', { parsed: { isolation: 'serializable' } }],
    ['-w g-set:rest=1s --max-latency 2s', { parsed: { rest: 1000, maxLatency: 2000 } }],
    [
      '--nemesis partition,kill,partition --nemesis-interval 0.5',
      {
        nemeses: [
          { name: 'partition', options: { mix: 'jepsen', interval: '500ms', duration: '500ms' } },
          { name: 'kill', options: { interval: '500ms', duration: '500ms' } },
        ],
      },
    ],
    [
      '--nemesis pause --node-count 2 --time-limit 3',
      { nemeses: [{ options: { target: 'one', interval: '3000ms' } }] },
    ],
  ])('translate %s', (line, expected) => {
    expect(translated(line)).toMatchObject({ ...expected, notes: [] });
  });

  it('call the nodes n0, n1, … with --node-count, and if their names say so', () => {
    for (const line of ['--node-count 2', '--nodes n0,n1']) {
      expect(translated(line).systemOptions).toEqual({ bin: './node' });
    }
  });

  it('take the names of a file with BOM, CRLF and blank lines, and then those of the other flags', () => {
    const file = join(temporaryFolder(), 'nodes');
    writeFileSync(file, '\ufeffn1\r\n\r\nn2\r\n');
    expect(translated(['-n', 'n4', '--nodes', 'n3', '--nodes-file', file])).toMatchObject({ nodes: 4, notes: [] });
  });

  it('pass other words to the node unchanged', () => {
    const { systemOptions, rate } = translated(['first', '--rate', '9', "it's $two", '--', '--rate', '', '–-rate']);
    expect(splitArguments(String(systemOptions.args))).toEqual(['first', "it's $two", '--rate', '', '–-rate']);
    expect(rate).toBe(9);
  });

  it.each([
    ['--username me', '--username'],
    ['--password secret', '--password, because'],
    ['--ssh-private-key id', '--ssh-private-key'],
    ['--strict-host-key-checking', '--strict-host-key-checking'],
    ['--no-ssh', '--no-ssh'],
    ['--leave-db-running', '--leave-db-running'],
    ['--logging-json', '--logging-json'],
    ['--nodes a,b', 'the names a, b, because Assay calls these nodes n1, n2'],
    ['--nodes n1 --node-count 2', '--nodes'],
    ['--topology line', '--topology'],
    ['--latency-dist uniform', '--latency-dist'],
    ['--nemesis-interval 3', '--nemesis-interval'],
    ['--nemesis partition --node-count 1', '--nemesis partition'],
    ['--key-count 3', '--key-count'],
    ['-w kafka --max-txn-length 3', '--max-txn-length'],
    ['--consistency-models serializable', '--consistency-models'],
    [
      '-w txn-list-append --consistency-models read-atomic',
      '--consistency-models read-atomic, because .* read-committed',
    ],
    ['-w echo --max-latency 5', '--max-latency'],
  ])('say what is not used of %s', (line, what) => {
    expect(translated(line).notes).toEqual([expect.stringMatching(new RegExp(`^Not used: ${what}`))]);
  });

  it.each([
    ['--concurrency 0', '--concurrency cannot be "0"'],
    ['--concurrency n', '--concurrency cannot be "n"'],
    ['--rate -1', '--rate cannot be "-1"'],
    ['--latency fast', '--latency cannot be "fast"'],
    ['--availability 90', '--availability cannot be "90"'],
    ['--node-count 0', '--node-count cannot be "0"'],
    ['--nodes 3', 'one node called "3"'],
    ['--nodes n1,n1', 'names n1 twice'],
    ['--nodes-file /no/such/file', 'cannot read --nodes-file /no/such/file'],
    ['-w lin_kv', 'no workload "lin_kv"'],
    ['-w txn-list-append --consistency-models strong', '"strong"'],
    ['--nemeses partition', "unknown option '--nemeses'"],
  ])('refuse %s', (line, message) => {
    expect(() => translated(line)).toThrow(message);
  });
});

describe("the command lines of Fly.io's challenges", () => {
  it('become these runs', async () => {
    const runs = CHALLENGES.map((challenge) => {
      const run = translated(wordsOf(challenge));
      return [challenge.name, ...run.notes, replayCommand(run), ''].join('\n');
    });
    await expect(runs.join('\n')).toMatchFileSnapshot('challenges.txt');
  });
});
