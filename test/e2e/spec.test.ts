import { describe, expect, it } from 'vitest';
import { PROTOCOLS } from '../../src/conformance/model-checker/protocols.js';
import { assay, temporaryFolder, untilOutput } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const SMALL = ['--nodes', '2', '--terms', '2', '--log', '1'];

async function spec(...args: string[]) {
  return quickAssay(temporaryFolder(), ['spec', ...args]);
}

describe('assay spec check', () => {
  it('exits with 0 if all states were explored, with the counts of standard-raft and the actions that never happened', async () => {
    const { exitCode, stdout } = await spec('check', 'raft', '--nodes', '3', '--terms', '2', '--log', '1');
    expect(stdout).toMatch(/^valid: all 9 invariants hold in every reachable state$/m);
    expect(stdout).toContain('37,345 distinct states, 93,145 steps generated, 35 levels');
    expect(stdout).toMatch(/probability that two states were mistaken for each other is about 7\.6e-11/);
    expect(stdout).toContain('Never happened: Restart, RejectAppendEntriesRequest.');
    expect(exitCode).toBe(0);
  });

  it('exits with 1 and prints a shortest path to a violation', async () => {
    const args = ['--nodes', '2', '--terms', '3', '--log', '0', '--defect', 'half-is-a-quorum'];
    const { exitCode, stdout } = await spec('check', 'raft', ...args);
    expect(stdout).toContain('ElectionSafety (§5.2): At most one leader can be elected in a given term.');
    expect(stdout).toContain('Violation: n1 and n2 both lead term 2. A shortest path to it has 4 steps:');
    expect(stdout).toContain('currentTerm 1 → 2, votedFor none → n1');
    expect(stdout).toContain('sends RequestVoteRequest to n2: term 2, last entry 0 of term 0');
    expect(stdout.match(/^ {2}\d\. n[12] (RequestVote|BecomeLeader) \(§5\.2\)$/gm)).toHaveLength(4);
    expect(exitCode).toBe(1);
  });

  it('models the requested features, and shows the violation that a defect of a feature causes', async () => {
    const features = ['--features', 'snapshots,sessions', '--retries', '1'];
    const sound = await spec('check', 'raft', ...SMALL, ...features);
    expect(sound.stderr).toContain('no restarts, features snapshots + sessions, 1 retry');
    expect(sound.stdout).toMatch(/^valid: all 14 invariants hold in every reachable state$/m);
    const { exitCode, stdout } = await spec('check', 'raft', ...SMALL, ...features, '--defect', 'no-deduplication');
    expect(stdout).toContain('ExactlyOnce (thesis §6.3): No state machine executes a request twice');
    expect(stdout).toContain('executed v1 → v1 v1');
    expect(exitCode).toBe(1);
  });

  it('says so if --symmetry has no effect', async () => {
    const { stdout, stderr } = await spec('check', 'raft', '--nodes', '1', '--symmetry', '--json');
    expect(JSON.parse(stdout).notes).toEqual([expect.stringContaining('Not used: --symmetry, because')]);
    expect(stderr).toContain('Not used: --symmetry, because');
  });

  it('models PBFT with the given traitors', async () => {
    const sound = await spec('check', 'pbft', '--symmetry');
    expect(sound.stderr).toContain('pbft with 4 nodes, n1 as traitor, views up to 1, 1 value, with symmetry');
    expect(sound.stdout).toMatch(/^valid: all 13 invariants hold in every reachable state$/m);
    expect(sound.stdout).toContain('18,603 distinct states, 67,933 steps generated');
    expect(sound.exitCode).toBe(0);
    const two = ['--traitors', 'n2, n1', '--views', '0', '--log', '2', '--sequences', '1'];
    const { exitCode, stdout, stderr } = await spec('check', 'pbft', ...two);
    expect(stderr).toContain('n1 and n2 as traitors, view 0 only, 2 values, sequence numbers up to 1');
    expect(stdout).toContain(
      'Violation: in view 0, r1 and r2 have both prepared at sequence number 1. A shortest path to it has 2 steps:',
    );
    expect(stdout).toMatch(/^ {2}1\. n[34] TraitorPrePrepare r[12] as 1 \(§4\.2\)$/m);
    expect(exitCode).toBe(1);
  });

  it.each([
    ['--max-states', '500', '--max-states'],
    ['--timeout', '1ms', '--timeout'],
  ])('exits with 2 if a limit ended the exploration: %s', async (flag, value, reason) => {
    const { exitCode, stdout } = await spec('check', 'raft', '--log', '2', flag, value);
    expect(stdout).toContain(`unknown: ${reason} ended the exploration before all states were explored`);
    expect(exitCode).toBe(2);
  });

  it('prints one JSON document with --json', async () => {
    const { stdout } = await spec('check', 'raft', ...SMALL, '--symmetry', '--json');
    expect(JSON.parse(stdout)).toMatchObject({
      protocol: 'raft',
      bounds: { nodes: 2, terms: 2, log: 1, restarts: 0 },
      symmetry: true,
      verdict: 'valid',
      neverHappened: ['Restart', 'RejectAppendEntriesRequest'],
    });
  });

  it('exits with 255 on Ctrl-C, and prints the results so far', async () => {
    const running = assay(temporaryFolder(), ['spec', 'check', 'raft', '--terms', '4', '--log', '3']);
    await untilOutput(running, /level/);
    running.kill('SIGINT');
    const { exitCode, stdout } = await running;
    expect(stdout).toContain('unknown: the user ended the exploration before all states were explored');
    expect(exitCode).toBe(255);
  });
});

describe('assay spec simulate', () => {
  it('exits with 0 after the requested number of walks', async () => {
    const { exitCode, stdout } = await spec('simulate', 'raft', '--walks', '20', '--seed', '1');
    expect(stdout).toContain(
      'valid: no invariant was violated in 20 random walks; other walks may still find a violation',
    );
    expect(exitCode).toBe(0);
  });

  it('exits with 1 and prints the path to a violation, which the same seed repeats', async () => {
    const args = ['--terms', '3', '--walks', '5000', '--seed', '1', '--defect', 'no-up-to-date-check'];
    const [one, again] = [await spec('simulate', 'raft', ...args), await spec('simulate', 'raft', ...args)];
    expect(one.stdout).toMatch(/Violation: .* leads term 3 without entry 1, which .* has committed/);
    expect(again.stdout.replace(/[\d.]+ s$/m, '')).toBe(one.stdout.replace(/[\d.]+ s$/m, ''));
    expect(one.exitCode).toBe(1);
  });
});

describe('assay spec', () => {
  it.each(['check', 'simulate'])(
    'lists every feature and defect in the help of %s, and what each needs',
    async (command) => {
      let stdout = '';
      for (const name of PROTOCOLS.keys()) stdout += (await spec(command, name, '--help')).stdout;
      const named = [...PROTOCOLS.values()].flatMap(({ features, defects }) =>
        Object.entries({ ...features, ...defects }),
      );
      for (const [name, { statement }] of named) {
        expect(stdout.replace(/\s+/g, ' ')).toContain(statement);
        expect(stdout.split('\n').some((line) => line === `  ${name}` || line.startsWith(`  ${name} (`))).toBe(true);
      }
      expect(stdout).toContain('snapshot-omits-sessions (--features sessions,snapshots)');
    },
  );

  it.each([
    [['check', 'rafd'], 'there is no specification "rafd"\nDid you mean "raft"?'],
    [['check', 'raft', '--defect', 'duble-vote'], 'raft has no defect "duble-vote"\nDid you mean "double-vote"?'],
    [['check', 'raft', '--features', 'reads,snapshot'], 'raft has no feature "snapshot"\nDid you mean "snapshots"?'],
    [
      ['check', 'raft', '--features', 'reads', '--defect', 'no-deduplication'],
      '--defect no-deduplication needs the feature sessions\nAdd --features reads,sessions.',
    ],
    [
      ['check', 'raft', '--features', 'reads,reads', '--defect', 'snapshot-omits-sessions'],
      '--defect snapshot-omits-sessions needs the features sessions and snapshots\nAdd --features reads,sessions,snapshots.',
    ],
    [['check', 'raft', '--defect', 'volcano'], '`assay spec check raft --help` shows all'],
    [['simulate', 'raft', '--reads', '2'], '--reads needs the feature reads or leases\nAdd --features reads.'],
    [
      ['check', 'raft', '--features', 'membership', '--members', '4'],
      'the initial configuration cannot have 4 members: there are only 3 nodes\nDecrease --members, or increase --nodes.',
    ],
    [['check', 'raft', '--nodes', '0'], '--nodes cannot be "0"\nPass a whole number from 1 to 9.'],
    [['check', 'raft', '--terms', 'two'], '--terms cannot be "two"\nPass a whole number from 1 to 16.'],
    [['check', 'raft', '--nodes', '7', '--symmetry'], '--symmetry does not work with 7 nodes\nUse at most 6 nodes'],
    [
      ['check', 'pbft', '--terms', '3'],
      'pbft has no option --terms\nRemove the flag. pbft has --nodes, --views, --log, --traitors, --sequences,',
    ],
    [['simulate', 'raft', '--traitors', 'n1'], 'raft has no option --traitors\nRemove the flag. raft has --nodes'],
    [['check', 'pbft', '--nodes', '3'], 'pbft needs at least 4 nodes\nSet --nodes to 4 or more.'],
    [['check', 'pbft', '--traitors', '1'], '--traitors cannot be "1"\nPass names such as n1,n3, or "none".'],
    [['check', 'pbft', '--traitors', 'n5'], 'n5 cannot be a traitor: there are only 4 nodes\nName nodes up to n4'],
    [['check', 'pbft', '--traitors', 'n1,n2,n3'], '3 traitors among 4 nodes leave fewer than two honest nodes'],
    [['check', 'pbft', '--features', 'reads'], 'pbft has no feature "reads"'],
    [['simulate', 'raft', '--walks', '0'], '--walks cannot be "0"'],
    [['chek', 'raft'], "unknown command 'chek'\nDid you mean check?"],
    [[], 'you did not name a command'],
  ])('reports what is wrong with %j, and exits with 254', async (args, message) => {
    const { exitCode, stderr, stdout } = await spec(...args);
    expect(stderr).toContain(message);
    expect(stdout).toBe('');
    expect(exitCode).toBe(254);
  });
});
