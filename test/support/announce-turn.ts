import { resolve } from 'node:path';
import type { TestProject } from 'vitest/node';
import { changedTests, currentTurn } from '../../.tooling/turn.mjs';

declare module 'vitest' {
  interface ProvidedContext {
    /** The absolute paths of the files that run the tests of all turns. */
    changedTests: string[];
  }
}

/** Tells the workers which test files changed. Says which turn runs, before the first test and after the last. */
export default function announceTurn(project: TestProject): (() => void) | undefined {
  const turn = currentTurn();
  const { files, knowsParent } = changedTests();
  const paths = files.map((file) => resolve(file));
  project.provide('changedTests', paths);
  if (turn === 'all') return undefined;
  const say = () => {
    console.log(`This is turn ${turn} of 0 to 9: tests of other turns are skipped. ASSAY_TURN=all runs them too.`);
    if (files.length > 0) console.log(`These files changed, and run the tests of all turns: ${files.join(', ')}`);
    if (!knowsParent)
      console.log('Git cannot tell which test files this commit changes. To run them whole, clone with --depth 2.');
  };
  say();
  return say;
}
