import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { COMMIT } from '../unit/conformance/quint/support.js';

const MANUAL = readFileSync(join(PACKAGE_ROOT, 'src/manual/26-models.md'), 'utf8');
const EXAMPLE = MANUAL.match(/(?<=^ {4}).*"action".*\n/gm)?.join('') ?? '';

function check(log: string, ...args: string[]) {
  const folder = temporaryFolder();
  copyFileSync(COMMIT, join(folder, 'commit.qnt'));
  writeFileSync(join(folder, 'log.ndjson'), log);
  return quickAssay(folder, ['spec', 'trace', 'log.ndjson', ...args]);
}

describe('assay spec trace --spec FILE.qnt', () => {
  it('accepts the example of the manual', async () => {
    const invariants = ['--invariant', 'Agreement', '--invariant', 'NobodyAborts'];
    const { stdout, stderr, exitCode } = await check(EXAMPLE, '--spec', 'commit.qnt', '--main', 'two', ...invariants);
    expect(stderr + stdout).toBe(`valid: 4 trace events of 2 nodes in log.ndjson
  valid quint-steps: All 4 steps are allowed by two in commit.qnt. Recorded values that match the specification: 2. Agreement and NobodyAborts hold in every state.`);
    expect(exitCode).toBe(0);
  });

  it('prints a refusal as JSON', async () => {
    const log = `${EXAMPLE}{"node": "b", "action": "learn", "args": ["b", "Abort"]}\n`;
    const { stdout, exitCode } = await check(
      log,
      '--spec',
      './commit.qnt',
      '--const',
      'PARTICIPANTS=Set("a", "b")',
      '--json',
    );
    const title = 'log.ndjson, line 5: learn("b", Abort) of node b is not a step of the specification';
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'invalid', events: 5, checks: [{ anomalies: [{ title }] }] });
    expect(exitCode).toBe(1);
  });

  it('has options that other specifications refuse', async () => {
    const { stderr, exitCode } = await check(EXAMPLE, '--invariant', 'Agreement');
    expect(stderr).toContain('--invariant needs a Quint specification');
    expect(exitCode).toBe(254);
  });
});
