import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { runOptions } from 'assay';
import { describe, expect, it } from 'vitest';
import { printRun } from '../../../src/cli/output/print-run.js';
import type { Session } from '../../../src/cli/session.js';
import { HISTORY_FILE, recordedFile } from '../../../src/core/reading/recorded-file.js';
import { ResultsStore } from '../../../src/results/store/results.js';
import type { RunOptions, RunRecord } from '../../../src/results/store/run-record.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { examineAdapter } from '../../../src/run/diagnosis/doctor/examine-adapter.js';
import { executeRun } from '../../../src/run/execution/execute-run.js';
import { checkRecordedRun } from '../../../src/run/recordings/check-recorded-run.js';
import type { CheckedHistory } from '../../../src/run/recordings/checked-history.js';
import races from '../../guests/native/systems/races.js';
import { buildFolder, lacksSupervisor, lacksTool } from '../../support/native.js';
import { buildRaces } from '../../support/native-systems.js';
import { copyOf, folderWith } from '../../support/plugin-folder.js';
import { temporaryFolder } from '../../support/program.js';
import { catalogueOf } from '../../support/short-adapters.js';

const program = resolve('test/guests/native/client.py');
const PAUSES = [{ name: 'pause', options: { target: 'all', duration: '200ms', interval: '100ms' } }];

const checkOf = ({ checks }: RunRecord | CheckedHistory, name: string) =>
  checks.find(({ checker }) => checker === name);

describe.skipIf((await lacksSupervisor()) || lacksTool('cc') || lacksTool('python3'))('a client program', () => {
  const folder = buildFolder();

  async function having(mistake: string, client: object = { program, command: ['client.py', mistake] }) {
    const catalogue = await catalogueOf({ ...races, client, mayFailUnder: ['kill'] });
    return {
      environment: { catalogue, signal: new AbortController().signal, onProgress: () => {}, hashed: true },
      given: { system: 'races', systemOptions: { bin: await buildRaces('cc', folder) }, backend: 'sim', nodes: 1 },
    };
  }

  async function runWith(mistake: string, more: Partial<RunOptions> = {}, store?: ResultsStore) {
    const { environment, given } = await having(mistake);
    const times = { timeLimitMs: 1000, operationTimeoutMs: 500, recoveryMs: 2000, rate: 50 };
    const record = await executeRun(runOptions({ ...given, ...times, ...more }), {
      ...environment,
      ...(store && { store }),
    });
    return { record, catalogue: environment.catalogue };
  }

  it('that repeats a compare-and-set after a timeout is found, although the server is correct', async () => {
    const { record } = await runWith('retries', { nemeses: PAUSES });
    expect(checkOf(record, 'linearizability')?.verdict).toBe('invalid');
    expect(checkOf(record, 'client-program')).toMatchObject({ verdict: 'valid', facts: { lapses: 0 } });
  });

  it('that is correct passes under the same faults, and its seed replays', async () => {
    const { record } = await runWith('none', { nemeses: PAUSES });
    expect(record.verdict, record.narrative.join(' ')).toBe('valid');
    expect((await runWith('none', { nemeses: PAUSES })).record.streamHash).toBe(record.streamHash);
  });

  it('that dies is started again, and the run says why', async () => {
    const { record } = await runWith('dies');
    expect(record.verdict, record.narrative.join(' ')).toBe('valid');
    expect(checkOf(record, 'client-program')).toMatchObject({
      caveat: 'warning',
      summary: expect.stringMatching(/started again \d times?.*exited with the code 1.*RuntimeError: out of luck/),
    });
  });

  it('that never works makes the run unknown, also when it is checked again', async () => {
    const store = new ResultsStore(temporaryFolder());
    const { record, catalogue } = await runWith('never-works', { recoveryMs: 1000 }, store);
    const history = recordedFile(resolve(store.path, record.id, HISTORY_FILE));
    expect(readFileSync(resolve(history, '../nodes/assay-client.log'), 'utf8')).toContain('RuntimeError: out of luck');
    for (const judged of [record, await checkRecordedRun(history, { catalogue, budgetMs: 60_000 })]) {
      expect(judged.verdict).toBe('unknown');
      expect(checkOf(judged, 'availability')?.summary).toMatch(/^The client program failed, which may explain this/);
    }
  });

  it.each([
    ['read-throws', /valid. The client's own code kept throwing .*AttributeError/],
    ['no-flush', /valid. The client program failed .*Flush stdout/],
    ['huge-line', /The client program ended the run: .*64 MiB/],
  ])('with the mistake "%s" gets the blame, and neither the cluster nor the simulator', async (mistake, words) => {
    const { record } = await runWith(mistake, { rate: 20, startTimeoutMs: 1000 });
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    printRun(record, undefined, { print, note: print } as Session);
    expect(record.verdict).toBe('unknown');
    expect(record.narrative.join(' ')).toMatch(words);
    expect(record.facts.refused).toBeDefined();
    expect(lines.join(' ')).not.toMatch(/stuck|simulator refused/);
  });

  it('gets what `setUp` has returned, although that runs in a process of its own', async () => {
    const script = `echo '{"type":"ready"}'; read -r request; echo "$request" >&2`;
    const members = `client: ${JSON.stringify({ program: 'sh', command: ['sh', '-c', script] })},
      setUp: async ({ address }) => ({ port: address('n1').port })`;
    const files = folderWith({ 'systems/races.mjs': copyOf('test/guests/native/systems/races', members) });
    const { environment, given } = await having('none');
    const steps = await examineAdapter(given, { ...environment, catalogue: await loadCatalogue(files) }, () => {});
    expect(steps.at(-1)?.detail).toContain('"prepared":{"port":8080}');
  });

  it.each([
    ['none', 'outcomes', /no write|reported no write/],
    ['waits', 'timeout', /did not answer a write within 6.50 s.*Answer each request within its `timeoutMs`/s],
    ['never-works', 'write', /exited with the code 1.*RuntimeError: out of luck/s],
    ['no-close', 'close', /KeyError.*has no `id`/s],
    ['silent', 'client', /did not print \{"type":"ready"\}.*flush stdout/s],
  ])('with the mistake "%s" gets as far as the doctor\'s step "%s"', async (mistake, name, words) => {
    const { environment, given } = await having(mistake, mistake === 'silent' ? { program: 'cat' } : undefined);
    const last = (await examineAdapter(given, environment, () => {})).at(-1);
    expect([last?.name, last?.result === 'failed']).toEqual([name, mistake !== 'none']);
    expect(`${last?.detail} ${last?.wayOut}`).toMatch(words);
  });
});
