import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sized } from '../support/nightly.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

/** A folder whose `results` hold the campaign that commit 0b95538 wrote. */
async function storedCampaign(): Promise<{ folder: string; campaign: string }> {
  const folder = temporaryFolder();
  const results = join(folder, 'results');
  mkdirSync(results);
  await execa('tar', ['-xzf', join(PACKAGE_ROOT, 'test/inputs/stored-0b95538.tar.gz'), '-C', results]);
  return { folder, campaign: join(results, readdirSync(results).find((name) => name.includes('certify')) ?? '') };
}

describe('a certificate of 0b95538', () => {
  it('verifies, with its histories, and the result names the files that it does not cover', async () => {
    const { folder } = await storedCampaign();
    const { exitCode, stdout } = await quickAssay(folder, ['verify', 'latest']);
    expect(stdout).toMatch(
      /^valid: The issuer is not verified\. The certificate matches the files that it covers, but the folder also has other files\./,
    );
    expect(stdout).toContain('no hash of campaign.html, junit.xml and the report.html of 2 runs');
    expect(stdout).toContain('2 histories checked again');
    expect(exitCode).toBe(0);
  });

  it('is what `latest` means if newer hunts and proofs lie next to it, and these say that they have none', async () => {
    const { folder, campaign } = await storedCampaign();
    const archive = join(PACKAGE_ROOT, 'test/inputs/campaigns-0b95538.tar.gz');
    await execa('tar', ['-xzf', archive, '-C', join(folder, 'results'), '--strip-components=1', 'hunt-failed']);
    const latest = await quickAssay(folder, ['verify', 'latest', '--depth', 'seal']);
    expect([latest.exitCode, latest.stderr]).toEqual([0, `The newest certification is ${basename(campaign)}.`]);
    const verify = await quickAssay(folder, ['verify', '20261226T144618-prove']);
    expect(verify.stderr).toContain('has no certificate: it is the proof of a fix');
    const report = await quickAssay(folder, ['report', '20261226T144503']);
    expect(report.stderr).toMatch(/is a hunt, not a run\nIts result is in \S+hunt\.json/);
  });

  it.each(['certificate.txt', 'certificate.html'])('does not verify if %s has other words', async (name) => {
    const { folder, campaign } = await storedCampaign();
    const page = join(campaign, name);
    writeFileSync(page, readFileSync(page, 'utf8').replace('in 2 runs', 'in 2,000 runs'));
    const { exitCode, stdout } = await quickAssay(folder, ['verify', page, '--depth', 'seal']);
    expect(stdout).toContain(`✗ ${name} is not the page of this certificate.`);
    expect(exitCode).toBe(1);
  });
});

/** Certifies the system that its argument names, in two short runs. */
const CERTIFY = `
import { certify, loadCatalogue, ResultsStore } from 'assay';
const all = await loadCatalogue('.');
const catalogue = { ...all, workloads: new Map([['register', all.workloads.get('register')]]), nemeses: new Map([['kill', all.nemeses.get('kill')]]) };
await certify(
  { system: process.argv[2], systemOptions: {}, profile: 'quick', backends: ['sim'], seed: 7, variedRuns: 0, nodes: 3,
    concurrency: 2, rate: 3, operationTimeoutMs: 5000, recoveryMs: 15000, checkBudgetMs: 60000 },
  { catalogue, store: new ResultsStore('results'), signal: new AbortController().signal, onProgress() {}, onRun() {} },
);`;

const SYSTEMS = sized(['redis'], ['theirs', 'redis']);

describe("a vendor's results", () => {
  const dist = (path: string) => JSON.stringify(join(PACKAGE_ROOT, 'dist/src', path));

  it.each(SYSTEMS)('run the code of their system %s only if the user names it', async (name) => {
    const folder = temporaryFolder();
    const mark = join(folder, 'imported');
    for (const kind of ['systems', 'workloads']) mkdirSync(join(folder, kind));
    writeFileSync(
      join(folder, 'systems/adapter.mjs'),
      `import { writeFileSync } from 'node:fs';
      import raft from ${dist('systems/raft.js')};
      writeFileSync(${JSON.stringify(mark)}, '');
      export default { ...raft, name: '${name}' };`,
    );
    writeFileSync(join(folder, 'certify.mjs'), CERTIFY.replace("'assay'", dist('index.js')));
    await execa(process.execPath, ['certify.mjs', name], { cwd: folder });
    rmSync(mark);
    appendFileSync(join(folder, 'workloads/other.mjs'), 'process.exit(77);');

    const byDefault = await quickAssay(folder, ['verify', 'latest', '--json']);
    const { certificate, withoutPlugins, leftOut, proved } = JSON.parse(byDefault.stdout);
    expect(certificate.usersPlugins).toMatchObject([{ kind: 'system', name }]);
    expect(withoutPlugins).toHaveLength(2);
    expect(leftOut.join()).toContain(`2 histories were not checked again (register × no faults (sim); register × kill`);
    expect(leftOut.join()).toContain(`the code of the system ${name}`);
    expect(proved.join()).not.toContain('checked again');
    expect(byDefault.exitCode).toBe(0);
    expect((await quickAssay(folder, ['verify', 'latest', '--depth', 'replay'])).exitCode).toBe(2);
    expect((await quickAssay(folder, ['verify', 'latest', '--plugins', 'adaptor'])).exitCode).toBe(254);
    expect(existsSync(mark)).toBe(false);

    const named = await assay(folder, ['verify', 'latest', '--plugins', 'adapter', '--depth', 'replay']);
    expect(named.stdout).toContain('✓ 2 histories checked again');
    expect(named.stdout).toContain('✓ 2 of 2 simulated runs repeated');
    expect(named.exitCode).toBe(0);
    expect(existsSync(mark)).toBe(true);
  });
});
