import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../support/program.js';
import { quickAssay } from '../support/quick-assay.js';

const GUEST = [
  'maelstrom',
  '--bin',
  './node.py',
  '--lock-step',
  '--workload',
  'unique-ids',
  '--nodes',
  '1',
  '--seed',
  '1',
];
const SHORT = ['--nemesis', 'none', '--time-limit', '1s'];

/** Creates a folder with a lock-step node that generates its ids with this Python expression. */
function folderWith(id: string): string {
  const folder = temporaryFolder();
  const node = `#!/usr/bin/env python3
import json, sys, time
for count, step in enumerate(map(json.loads, sys.stdin)):
    if "message" in step:
        message = step["message"]
        body = {"type": message["body"]["type"] + "_ok", "in_reply_to": message["body"]["msg_id"]}
        if body["type"] == "generate_ok":
            body["id"] = ${id}
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}))
    print(json.dumps({"idle": True}), flush=True)
`;
  writeFileSync(join(folder, 'node.py'), node, { mode: 0o755 });
  return folder;
}

const flat = ({ stdout }: { stdout: string }) => stdout.replace(/\s+/g, ' ');

it('a hunt of a guest that reads the real clock is not valid, and names the event and the cause', async () => {
  const hunted = await quickAssay(folderWith('time.time_ns() // 1000'), [
    'hunt',
    ...GUEST,
    '--runs',
    '1',
    '--jobs',
    '1',
  ]);
  expect(flat(hunted)).toMatch(
    /Not deterministic: .* differ in event \d+.* Likely cause: the node reads the real clock/,
  );
  expect(hunted.exitCode).toBe(2);
});

it('shrinking says that such a guest is not deterministic', async () => {
  const folder = folderWith('time.time_ns() // 1000 if count % 2 else 7');
  expect((await quickAssay(folder, ['run', ...GUEST, ...SHORT])).exitCode).toBe(1);
  expect(flat(await quickAssay(folder, ['shrink', 'latest']))).toMatch(
    /Not deterministic: .* So the run was not shrunk/,
  );
});

it('a replay says that a module of the program has changed', async () => {
  const folder = folderWith('__import__("ids").first + count');
  writeFileSync(join(folder, 'ids.py'), 'first = 0\n');
  await quickAssay(folder, ['run', ...GUEST, ...SHORT]);
  appendFileSync(join(folder, 'ids.py'), '# changed\n');
  expect(flat(await quickAssay(folder, ['replay', 'latest']))).toContain(
    'although the program has changed (its hash was',
  );
});
