import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { assay, temporaryFolder } from '../support/program.js';

const FILE = 'specs/vote.mts';

async function project() {
  const folder = temporaryFolder();
  const created = await assay(folder, ['new', 'spec', 'vote']);
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  const spec = (...args: string[]) => assay(folder, ['spec', ...args]);
  return { created, write, spec, source: readFileSync(join(folder, FILE), 'utf8') };
}

it('the specification of `assay new spec` is explored, walked through, and judges a trace', async () => {
  const { created, write, spec } = await project();
  expect(created.stdout).toContain(`npx assay spec check ${FILE}`);
  const sound = await spec('check', FILE, '--nodes', '2', '--bound', 'terms=2', '--workers', '2', '--json');
  expect(JSON.parse(sound.stdout)).toMatchObject({
    verdict: 'valid',
    protocol: 'vote',
    bounds: { nodes: 2, terms: 2 },
  });
  const walked = await spec('simulate', `./${FILE}`, '--defect', 'votes-twice', '--seed', '1');
  expect([walked.exitCode, walked.stdout]).toEqual([1, expect.stringContaining('both lead term 1')]);
  write('t.ndjson', '{"node":"a","name":"Campaign","term":3}\n{"node":"a","name":"Elected","term":3}\n');
  const traced = await spec('trace', 't.ndjson', '--spec', FILE, '--nodes', '3');
  expect([traced.exitCode, traced.stdout]).toEqual([1, expect.stringMatching(/t.ndjson, line 2.*HasMajority/s)]);
});

it('a mistake in the file or its options is named, with exit code 254', async () => {
  const { write, spec, source } = await project();
  write('broken.ts', '\nexport default {a:');
  write('other.js', "import 'assay/spec';\nexport default {};");
  write('throws.ts', source.replace('!node.leads', 'node.x.y'));
  for (const [message, ...args] of [
    [/there is no file gone.ts/, 'gone.ts'],
    [/broken.ts does not load: .*line 2/, 'broken.ts'],
    [/other.js has no default export made by defineProtocol/, 'other.js'],
    [/the guard IsNoLeader \(throws.ts:\d+\) threw/, 'throws.ts', '--workers', '2'],
    [/vote has no bound "term"/, FILE, '--bound', 'term=2'],
  ] as const) {
    const { exitCode, stderr } = await spec('check', ...args);
    expect([exitCode, stderr]).toEqual([254, expect.stringMatching(message)]);
  }
});
