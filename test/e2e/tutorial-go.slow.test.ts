import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { IS_NIGHTLY, nightly } from '../support/nightly.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { lacksGo } from '../support/requirements.js';
import { followTutorial, shell } from '../support/tutorial.js';

const PAGE = readFileSync(join(PACKAGE_ROOT, 'src/manual/01-guide.md'), 'utf8');

/** The tutorial's fourth step, without the doctor. */
const BUILD = '```sh\ngo build ./cmd/server\n```\n';

/** Steps 1 to 6. Only later steps need the folder of bugs, which costs further runs. */
const TO_THE_LINE = PAGE.replace(/^## 4\. .*(?=^## 5\. )/ms, BUILD)
  .replace(/^## 7\. .*/ms, '')
  .replaceAll(' --bugs bugs', '');

const lacksDebugger = (await lacksSupervisor()) || lacksTool('gdb');

describe.skipIf(await lacksGo())("the manual's path from a binary", () => {
  it('builds a server from the installed package, whose run another process replays', async () => {
    const withoutHunts = PAGE.replace(/^## 4\. .*(?=^## Without Linux)/ms, '');
    const { folder, verdicts } = await followTutorial(withoutHunts);
    expect(verdicts).toEqual(['valid']);
    const run = 'npx --no assay run quorum-store --nemesis kill:interval=500ms --time-limit 2s --rate 30 --seed 1';
    expect(await shell(folder, 'npx --no assay replay latest')).toMatch(/^The events are the same .* to the byte/m);
    if (!IS_NIGHTLY) return;
    expect(await shell(folder, 'npx --no assay certify quorum-store --budget 1s')).toMatch(/^Report: /m);
    expect(
      await shell(folder, `GOOS=wasip1 GOARCH=wasm go build -trimpath -o server.wasm ./cmd/server; ${run}`),
    ).toMatch(/^error: server.wasm cannot listen .*\n.*assay build go/m);
  });

  it.skipIf(lacksDebugger)('leads from a story to the faulty line', async () => {
    const { folder, verdicts, output: stopped } = await followTutorial(TO_THE_LINE);
    expect(verdicts).toEqual(['invalid']);
    const [, debug = '', session = ''] = /^ {4}\$ (.*) --gdb n\d\n((?: {4}.*\n)+)/m.exec(PAGE) ?? [];
    // Another processor or release of Go may lead to other events.
    const node = /as (n\d) logs/.exec(stopped)?.[1];
    const lines = session.trim().split(/\n */);
    const commands = lines.flatMap((line) => (line.startsWith('(gdb) ') ? `-ex '${line.slice(6)}'` : []));
    const output = await shell(folder, `${debug} --gdb ${node} -- -batch ${commands.join(' ')}`);
    expect(output).toContain(lines.filter((line) => !line.startsWith('(gdb) ')).join('\n'));
  });

  nightly(it)(
    'leads to a failure, a proof of its fix, a verified certificate and a nightly workflow',
    async () => {
      const { folder, verdicts } = await followTutorial(PAGE);
      expect(verdicts).toEqual(['invalid', 'valid', 'valid', 'valid', 'valid', 'valid', 'valid']);
      const workflow = readFileSync(join(folder, '.github/workflows/assay.yml'), 'utf8');
      expect(workflow).toContain('assay hunt quorum-store');
      expect(workflow).not.toMatch(/^ .*\b(NAME|BUILD)\b/m);
    },
    1_200_000,
  );
});
