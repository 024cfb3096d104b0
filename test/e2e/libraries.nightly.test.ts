import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { runRecordSchema } from '../../src/results/store/run-record.js';
import { lacksSupervisor } from '../support/native.js';
import { assay, PACKAGE_ROOT, temporaryFolder } from '../support/program.js';
import { lack } from '../support/requirements.js';

const LIBRARIES = join(PACKAGE_ROOT, 'test/libraries');

const hasHeaders = ['raft.h', 'uv.h'].every((name) => existsSync(join('/usr/include', name)));
const lacksLibraft = lack('libraft', hasHeaders ? undefined : 'libraft-dev or libuv1-dev is not installed');

describe.skipIf(lacksLibraft || (await lacksSupervisor()))("the node over Debian's libraft", () => {
  it('serves clients, records its steps, and follows changes of its leader and members', async () => {
    const folder = temporaryFolder();
    const sources = ['node', 'cowsql'].flatMap((part) =>
      readdirSync(join(LIBRARIES, part))
        .filter((name) => name.endsWith('.c'))
        .map((name) => join(part, name)),
    );
    const bin = join(folder, 'node');
    await execa('cc', [...sources, '-lraft', '-luv', '-o', bin], { cwd: LIBRARIES });

    // No faults, because that version has bugs of its own. The check at rest asks for transfers and changes.
    const flags = '--nemesis none --time-limit 4s --seed 1'.split(' ');
    const { all } = await assay(LIBRARIES, ['run', 'cowsql-raft', '--bin', bin, '--results', folder, ...flags]);
    const { verdict, checks } = runRecordSchema.parse(
      JSON.parse(readFileSync(join(folder, 'latest/run.json'), 'utf8')),
    );
    expect(verdict, all).toBe('valid');
    const facts = checks.find(({ checker }) => checker === 'raft-partial')?.facts;
    expect(facts?.['step Apply']).toBeGreaterThan(100);
    for (const rule of ['LogMatching', 'AdvanceCommitIndex', 'PersistentBeforeAnswer'])
      expect(facts?.[`in part: ${rule}`] ?? facts?.[`checked ${rule}`], rule).toBeGreaterThan(20);
    expect(checks.find(({ checker }) => checker === 'at-rest')?.summary).toMatch(/transfers.*changes/);
  });
});
