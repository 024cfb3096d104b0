import { executeRun, loadCatalogue, runOptions } from 'assay';
import { expect, it } from 'vitest';
import { verdictBanner } from '../../../../src/results/report/page/verdict-banner.js';

const catalogue = await loadCatalogue(process.cwd());

async function bannerWith(systemOptions: Record<string, string>): Promise<string> {
  const options = runOptions({
    system: 'raft',
    systemOptions,
    nodes: 1,
    nemeses: [],
    timeLimitMs: 3000,
    rate: 5,
    seed: 1,
  });
  const run = await executeRun(options, { catalogue, signal: new AbortController().signal, onProgress: () => {} });
  return verdictBanner({ run }).text;
}

it("the report of a mutant's run shows the bug as a diff", async () => {
  const banner = await bannerWith({ mutant: 'repl-accept-stale-term-append' });
  expect(banner).toContain('<b>--- src/consensus/raft/follower.ts</b>');
  expect(banner).toContain('<del>-    if (term &lt; node.currentTerm) return false;</del>');
  expect(banner).toContain('<ins>+    if (term &lt; node.currentTerm) tookEffect();</ins>');
  expect(await bannerWith({})).not.toContain('known-bug');
});
