import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { printCampaign } from '../../src/cli/output/print-campaign.js';
import { openCampaign } from '../../src/results/store/open-campaign.js';
import { ResultsStore } from '../../src/results/store/results.js';
import type { RunRecord } from '../../src/results/store/run-record.js';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { keeperRun, latestIn, staleRun } from './debug.setup.js';

/** The arguments of the command that an output prints after `Debug:`. */
function printedIn(stdout: string): string[] {
  return /npx --no assay (debug .*)/.exec(stdout)?.[1]?.split(' ') ?? [];
}

describe('assay debug', () => {
  it('stops at the violation, with the command that a failed run prints', async () => {
    const { folder, stdout } = await staleRun();
    const debugged = await quickAssay(folder, printedIn(stdout));
    const [, time, title] = /^Stopped at (.*?), at the violation: (.*)\.$/m.exec(debugged.stdout) ?? [];
    expect(title).toBe(latestIn(folder).record.checks.flatMap(({ anomalies }) => anomalies)[0]?.title);
    expect(title).toContain(`at ${time},`);
    expect(debugged).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('--files DIR') });
    expect(debugged.stderr).not.toContain('differs');
  });

  it("stops after each step of a run's story, and at the violation for one that only explains", async () => {
    const { folder, stdout } = await staleRun();
    const ends = [...stdout.matchAll(/^ +(\d+)\. [\d.]+ s to ([\d.]+ s): /gm)];
    expect(ends.length).toBeGreaterThan(1);
    const stop = async (step: unknown) =>
      (await quickAssay(folder, ['debug', 'latest', '--at', `step:${step}`])).stdout;
    for (const [, step, end] of ends) expect(await stop(step)).toContain(`Stopped at ${end}, after step ${step}: `);
    expect(await stop(ends.length + 1)).toContain(`Stopped at ${ends.at(-1)?.[2]}, at the violation`);
  });

  it('warns if the replay differs from the stored run, also if the moment never comes', async () => {
    const { folder } = await staleRun();
    const { file, record } = latestIn(folder);
    writeFileSync(file, JSON.stringify({ ...record, options: { ...record.options, seed: 2 } }));
    for (const flags of [[], ['--at', '1h']]) {
      const { stderr } = await quickAssay(folder, ['debug', 'latest', ...flags]);
      expect(stderr).toMatch(/From [\d.]+ s on, this replay differs/);
    }
  });

  it("stops at each step of a hunt's story, also from its schedule", async () => {
    const folder = temporaryFolder();
    const hunt = await quickAssay(folder, 'hunt raft --reads follower --seed 1 --jobs 1 --fail-fast'.split(' '));
    expect(hunt.exitCode, hunt.stderr).toBe(1);
    const [, id = ''] = printedIn(hunt.stdout);
    const { story = [] }: RunRecord = JSON.parse(readFileSync(join(folder, 'results', id, 'run.json'), 'utf8'));
    expect(story.length).toBeGreaterThan(1);
    for (const [at, step] of story.entries()) {
      const run = at === 0 ? join('results', id, 'schedule.json') : id;
      const { stdout, stderr } = await quickAssay(folder, ['debug', run, '--at', `step:${at + 1}`]);
      expect(stdout).toContain(`Stopped at ${step.split(':')[0]}, `);
      expect(stderr).not.toContain('differs');
    }
    // A run that could not be shrunk has its story only in the hunt's record.
    const file = join(folder, 'results', id, 'run.json');
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, 'utf8')), story: undefined }));
    const { stdout } = await quickAssay(folder, ['debug', id, '--at', 'step:1']);
    expect(stdout).toContain(`after step 1: ${story[0]?.replace(/^.*?: /, '')}`);
    // Such a run may have another failure first.
    const campaign = await openCampaign(new ResultsStore(join(folder, 'results')), 'latest');
    for (const { smallest } of campaign.record.failures ?? [])
      Object.assign(smallest ?? {}, { runId: id, isLater: true });
    const lines: string[] = [];
    printCampaign({ ...campaign, folder: campaign.folder.path }, {
      print: (line: string) => lines.push(line),
    } as never);
    expect(lines.join('\n')).toMatch(/Debug: .* --at violation:stale-read/);
  });
});

describe.skipIf((await lacksSupervisor()) || lacksTool('cc'))('assay debug of a Linux program', () => {
  it('looks into a twin once that has started', async () => {
    const twin = 'byzantine:behaviour=twin,start=copy,cut=false,nodes=n1,interval=100ms,rounds=1 --nodes 3';
    const { assay } = await keeperRun('never', twin);
    const debug = (flags: string) => assay('debug', 'latest', ...flags.split(' '));
    expect((await debug("--at 900ms --node n1'")).stdout).toMatch(/n1′.*main/s);
    expect(await debug('--at 900ms --exec n1′ hostname')).toMatchObject({ exitCode: 0, stdout: 'n1' });
    expect((await debug('--at 1ms --node n1′')).stderr).toContain('n1′ has not started at that moment');
  });

  it('looks for the crash again if the program has changed', async () => {
    const { assay, bin } = await keeperRun('segv');
    const unchanged = await assay('debug', 'latest');
    expect(unchanged.stdout).toContain('as n1 gets SIGSEGV');
    expect(unchanged.stdout).not.toContain('--exec n1');
    expect(unchanged.stderr).not.toMatch(/changed|differs|whole run/);
    appendFileSync(bin, '\0');
    expect(await assay('debug', 'latest')).toMatchObject({
      stdout: expect.stringContaining('as n1 gets SIGSEGV'),
      stderr: expect.stringMatching(/The program has changed.*Replaying the whole run first/s),
    });
  });
});
