import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lacksSupervisor, lacksTool } from '../support/native.js';
import { nightly } from '../support/nightly.js';
import { PACKAGE_ROOT } from '../support/program.js';
import { lacksCargo, lacksPackages } from '../support/requirements.js';
import { followTutorial } from '../support/tutorial.js';

const [START, ...SECTIONS] = readFileSync(join(PACKAGE_ROOT, 'src/manual/29-languages.md'), 'utf8').split(/^## /m);
const LACKS_TOKIO = lacksPackages() || (await lacksCargo());

async function follow(language: string): Promise<void> {
  const section = SECTIONS.find((text) => text.startsWith(language));
  expect((await followTutorial(`${START}${section}`)).verdicts).toEqual(['invalid']);
}

describe.skipIf(await lacksSupervisor())("the manual's page of languages", () => {
  it.skipIf(lacksTool('go'))('leads to the race in Go', () => follow('Go'));
  it.skipIf(lacksTool('javac'))('leads to the race in Java', () => follow('Java'));
  nightly(it.skipIf(LACKS_TOKIO))('leads to the race in Rust, and to its tasks', () => follow('Rust'));
});
