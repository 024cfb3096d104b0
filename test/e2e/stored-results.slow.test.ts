import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { countRuns } from '../../src/results/verdict/tally.js';
import { ELSEWHERE, HERE } from '../support/platform.js';
import { assay, sendSignal, temporaryFolder, untilOutput } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';
import { STORY, stored } from './stored-results.setup.js';

const HUNT = '20261226T144503-hunt-raft-1';
const SMALLEST = '20261226T144508-raft-sim-register-2133457324';
const PROOF = '20261226T144618-prove-fix-raft-3';
const UNSHIFTED = { ASSAY_TEST_SEED_SHIFT: '' };
const PROVE = 'prove-fix --results hunt-failed --jobs 1'.split(' ');

/** Finds the file with this name in the newest results folder that has one. */
function newest(results: string, name: string) {
  const id = readdirSync(results).findLast(
    (each) => each !== 'latest' && readdirSync(join(results, each)).includes(name),
  );
  return JSON.parse(readFileSync(join(results, id ?? '', name), 'utf8'));
}

it('a replay says that a stored run had another architecture', async () => {
  const folder = temporaryFolder();
  const record = JSON.parse(
    (await quickAssay(folder, 'run raft --time-limit 1s --rate 20 --seed 1 --json'.split(' '))).stdout,
  );
  const replayed = async (facts: object, streamHash = record.streamHash) => {
    const stored = { ...record, streamHash, facts: { ...record.facts, ...facts } };
    writeFileSync(join(folder, 'results', record.id, 'run.json'), JSON.stringify(stored));
    const { stdout, stderr } = await quickAssay(folder, ['replay', record.id]);
    return `${stderr}${stdout}`;
  };
  const platform = record.facts.platform.replace(` ${HERE.name},`, ` ${ELSEWHERE.name},`);
  const change = `the run was recorded on ${ELSEWHERE.name}, and this machine is ${HERE.name}`;
  expect(await replayed({})).not.toContain('architecture');
  expect(await replayed({ platform })).toMatch(
    new RegExp(`The architecture differs: ${change}.*events are the same`, 's'),
  );
  expect(await replayed({ platform, processor: 'another' }, 'other')).toContain(`differ from ${record.id}: ${change}`);
});

describe('what 0b95538 stored', () => {
  it('is listed, and a hunt and a proof are cleaned together with their runs', async () => {
    const folder = await stored();
    const serving = assay(folder, ['serve', '--port', '0', '--results', 'hunt-failed']);
    const [url = ''] = /http:\S+/.exec(await untilOutput(serving, /Ctrl-C/)) ?? [];
    const list = await (await fetch(url)).text();
    sendSignal(serving, 'SIGINT');
    expect(list).not.toContain('Broken');
    expect(list).toContain(`<a href="${STORY}/report.html#violation-VoteOnce">VoteOnce`);
    expect([...list.matchAll(/data-delete="([^"]+)"/g)].map(([, id]) => id)).toEqual([PROOF, HUNT]);

    const { stdout } = await quickAssay(folder, ['clean', '--results', 'hunt-failed', '--keep', '1', '--json']);
    expect(JSON.parse(stdout).deleted.map(({ id }: { id: string }) => id)).toEqual([HUNT, SMALLEST, STORY]);
  });

  it('has a hunt that keeps its failure when it is resumed', async () => {
    const folder = await stored();
    const { exitCode } = await quickAssay(
      folder,
      `hunt raft --resume ${HUNT} --runs 1 --jobs 1 --results hunt-failed`.split(' '),
    );
    const { tally, failures } = newest(join(folder, 'hunt-failed'), 'campaign.json');
    expect(countRuns(tally)).toBe(13);
    expect(failures[0]).toMatchObject({ rule: 'VoteOnce', place: 'Vote', firstRun: 2, story: { runId: STORY } });
    expect(exitCode).toBe(1);
  });

  async function resumed(command: string, results: string) {
    const folder = await stored();
    const line = `${command} raft --resume latest --runs 2 --jobs 1 --results ${results}`;
    // An exploration continues only with the very runs that it has stored.
    const { exitCode } = await quickAssay(folder, line.split(' '), command === 'explore' ? UNSHIFTED : {});
    return { exitCode, runs: countRuns(newest(join(folder, results), 'campaign.json').tally) };
  }

  it('has a valid hunt that is resumed', async () => {
    expect(await resumed('hunt', 'hunt-valid')).toEqual({ exitCode: 0, runs: 66 + 2 });
  });

  it('has an exploration that is resumed', async () => {
    expect(await resumed('explore', 'exploration')).toEqual({ exitCode: 2, runs: 20 + 2 });
  });

  it.each([
    ['an interrupted certification that is resumed', 'certify --resume latest --jobs 1'],
    ['two shards that are merged', 'merge shard-1 shard-2'],
  ])('has %s, with a certificate that fits the record', async (_, line) => {
    const folder = await stored();
    const results = ['--results', line.startsWith('merge') ? 'merged' : 'interrupted', '--json'];
    const { exitCode, stdout } = await quickAssay(folder, [...line.split(' '), ...results]);
    const { finished, verdict, runs, varied: all, conformance } = JSON.parse(stdout);
    const varied = all.filter(({ title }: { title: string }) => !title.startsWith('conformance cases'));
    // The resumed certification plays the suite, which the stored shards lack.
    const isPlayed = conformance?.cases.every(({ result }: { result: string }) => result !== 'unplayed');
    expect(isPlayed).toBe(line.startsWith('merge') ? undefined : true);
    expect([exitCode, finished, verdict, runs.length, varied.length]).toEqual([0, true, 'valid', 44, 10]);

    const { changes, unchecked, proved } = JSON.parse(
      (await quickAssay(folder, ['verify', 'latest', ...results])).stdout,
    );
    expect(changes).toEqual([]);
    expect(proved).toContain('campaign.json, campaign.html, junit.xml and summary.md are unchanged.');
    // The archive does not include the folders of these runs, so they cannot be checked.
    expect(unchecked).toEqual([expect.stringContaining('The results of 44 runs are not next to')]);
  });

  it('has a proof whose failure `prove-fix` finds again', async () => {
    const { exitCode, stdout } = await quickAssay(await stored(), [...PROVE, PROOF]);
    expect(stdout).toContain('The failure is still there: VoteOnce');
    expect(exitCode).toBe(1);
  });

  it('has a shrunk run whose failure `prove-fix` plays by its schedule', async () => {
    const { stdout, exitCode } = await quickAssay(await stored(), [...PROVE, STORY]);
    expect(stdout).toMatch(/VoteOnce.* is still there: it occurred in/);
    expect(exitCode).toBe(1);
  });
});
