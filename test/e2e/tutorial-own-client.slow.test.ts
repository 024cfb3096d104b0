import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { followTutorial } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/manual/06-own-client.md'), 'utf8');

describe.skipIf((await lacksSupervisor()) || lacksTool('python3'))("the manual's path from your own client", () => {
  it('finds the bug with a client, an assertion and a test command, and then no more', async () => {
    expect((await followTutorial(PAGE)).verdicts).toEqual(['invalid', 'invalid', 'invalid', 'valid']);
  });
});
