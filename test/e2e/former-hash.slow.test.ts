import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const ID = '20270102T202212-raft-sim-register-1';

async function unpacked(): Promise<string> {
  const folder = temporaryFolder();
  await execa('tar', ['-xzf', join(PACKAGE_ROOT, 'test/inputs/run-915a980.tar.gz'), '-C', folder]);
  return folder;
}

const historyFile = (folder: string, id: string): string => join(folder, 'results', id, 'history.ndjson.gz');
const historyOf = (folder: string, id: string): string => gunzipSync(readFileSync(historyFile(folder, id))).toString();

describe('a run whose hash includes text that has been reworded since', () => {
  it('keeps its hash in a replay, and in a replay of that replay', async () => {
    const folder = await unpacked();
    const { streamHash } = JSON.parse(readFileSync(join(folder, 'results', ID, 'run.json'), 'utf8'));
    const again = JSON.parse((await quickAssay(folder, ['replay', ID, '--json'])).stdout);
    expect(historyOf(folder, ID)).toContain('gave a vote to n2');
    expect(historyOf(folder, again.id)).toContain('promoted n2');
    expect(again.streamHash).toBe(streamHash);
    expect((await quickAssay(folder, ['replay', again.id])).stdout).toMatch(/The events are the same .* to the byte/);
  });

  it('is not said to be repeated to the byte', async () => {
    const { stdout } = await quickAssay(await unpacked(), ['replay', ID]);
    expect(stdout).toContain(`The events are the same as in ${ID}, apart from their wording.`);
  });

  it('does not differ in `assay debug`', async () => {
    const { stdout, stderr } = await quickAssay(await unpacked(), ['debug', ID, '--at', '4s']);
    expect(stdout).toContain('4.000 s');
    expect(stderr).not.toContain('differs');
  });

  it('differs from a replay with other events, first in a structured field', async () => {
    const { stdout } = await quickAssay(await unpacked(), ['replay', ID, '--reads', 'log']);
    expect(stdout).toMatch(/The events differ from .*The first difference is event \d+/s);
  });

  it('differs if its stored text was edited', async () => {
    const folder = await unpacked();
    writeFileSync(historyFile(folder, ID), gzipSync(historyOf(folder, ID).replace('gave a vote', 'gave a veto')));
    expect((await quickAssay(folder, ['replay', ID])).stdout).toContain('The events differ');
  });
});
