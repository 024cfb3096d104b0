import { chmodSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { nightly } from '../support/nightly.js';
import { assay, temporaryFolder } from '../support/program.js';
import { PYTHON_RAFT } from '../support/python-raft.js';
import { quickAssay } from '../support/quick-assay.js';

/** A node whose ids collide: each process counts from 1 by itself. */
const COUNTER = `#!/usr/bin/env python3
import json, sys
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
    if number > 0:
        body["id"] = number
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}), flush=True)
`;

function folderWith(text: string): string {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'node.py'), text);
  chmodSync(join(folder, 'node.py'), 0o755);
  return folder;
}

const words = (line: string) => line.split(' ');

async function failedRun(flags: string) {
  const folder = folderWith(COUNTER);
  const run = await quickAssay(
    folder,
    words(`run maelstrom --bin ./node.py --workload unique-ids --nodes 2 --operation-timeout 60s --seed 1 ${flags}`),
  );
  expect(run.exitCode, run.stderr).toBe(1);
  return { folder, results: `--results ${join(folder, 'results')}` };
}

it('a failed run is replayed from another folder, and says how often it failed, or which file is missing', async () => {
  const { folder, results } = await failedRun('--nemesis none --time-limit 1');
  const replay = words(`replay latest --times 2 ${results}`);
  expect(await quickAssay(temporaryFolder(), replay)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('The failure came back in 2 of 2 repetitions.'),
  });
  rmSync(join(folder, 'node.py'));
  expect(await quickAssay(temporaryFolder(), replay)).toMatchObject({
    exitCode: 254,
    stderr: expect.stringContaining(`there is no file ${join(folder, 'node.py')}`),
  });
});

nightly(it)('a failed run loses the faults that it does not need', async () => {
  const { results } = await failedRun('--nemesis partition:interval=500ms,duration=500ms --time-limit 6');
  const { stdout, exitCode } = await assay(temporaryFolder(), words(`shrink latest --json ${results}`));
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    smallest: { options: { schedule: { faults: [] } } },
    cameBack: { failed: 8, runs: 8 },
  });
});

nightly(it)('a correct Raft is certified, and verifying that does not start it', async () => {
  const folder = folderWith(`#!/bin/sh\nexec ${PYTHON_RAFT}\n`);
  const certified = await assay(folder, words('certify maelstrom --bin ./node.py'));
  expect(certified).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(/Not tested: kill .*--durable/) });
  const mark = join(folder, 'started');
  writeFileSync(join(folder, 'node.py'), `#!/bin/sh\ntouch ${mark}\n`);
  expect((await assay(folder, words('verify latest --depth replay'))).exitCode).toBe(0);
  expect(existsSync(mark)).toBe(false);
});

nightly(it)('a hunt finds a leader that reads locally', async () => {
  const node = ['--bin', PYTHON_RAFT, '--args=--bug local-read'];
  const hunted = await assay(temporaryFolder(), [
    'hunt',
    'maelstrom',
    ...node,
    ...words('--fail-fast --budget 10m --json'),
  ]);
  expect(JSON.parse(hunted.stdout).failures[0]).toMatchObject({ checker: 'linearizability' });
});
