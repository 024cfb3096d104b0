import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { type Browser, chromium } from 'playwright-core';
import { ResultsStore, RUN_RECORD_FILE } from '../../src/results/store/results.js';
import { findChromium } from '../support/requirements.js';

// Goal: with 500 stored runs, the list opens within 2 s, on the server's first request too.

const AT_MOST_MS = 2000;
const MAIN = fileURLToPath(new URL('../../dist/src/cli/main.js', import.meta.url));
const RUNS = [
  'raft --nodes 3',
  'raft --nodes 3 --reads follower',
  'raft --nodes 3 --mutant commit-self-majority-odd',
  'pbft',
];

/**
 * Stores copies of four real runs, starts the built `assay serve`, and measures in Chromium the real time until the list
 * is drawn and its filter works.
 *
 * `npm run build && npm run bench -- list [NUMBER OF RUNS]`
 */
export default async function listBench([number = '500']: readonly string[]): Promise<void> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw new Error('Chromium is not there: install it, or set its path');
  const cwd = mkdtempSync(join(tmpdir(), 'assay-list-'));
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  try {
    await storeRuns(cwd, Number(number));
    const server = execa('node', [MAIN, 'serve', '--port', '0'], { cwd, reject: false });
    try {
      const line = await new Promise<string>((resolve) => server.stdout.once('data', (text) => resolve(`${text}`)));
      for (const request of ['first', 'second']) await measure(browser, /http:\S+/.exec(line)?.[0] ?? '', request);
    } finally {
      server.kill('SIGINT');
      await server;
    }
  } finally {
    await browser.close();
    rmSync(cwd, { recursive: true, force: true });
  }
}

async function storeRuns(cwd: string, number: number): Promise<void> {
  for (const run of RUNS)
    await execa('node', [MAIN, ...`run ${run} --time-limit 5s --seed 1`.split(' ')], { cwd, reject: false });
  const store = new ResultsStore(join(cwd, 'results'));
  const originals = store.names();
  for (let index = originals.length; index < number; index++) {
    const original = originals[index % originals.length] as string;
    const id = `${original}-copy-${index}`;
    cpSync(join(store.path, original), join(store.path, id), { recursive: true });
    const file = join(store.path, id, RUN_RECORD_FILE);
    writeFileSync(file, readFileSync(file, 'utf8').replace(original, id));
  }
}

async function measure(browser: Browser, url: string, request: string): Promise<void> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  const startMs = performance.now();
  await page.goto(url);
  // The script sets `aria-pressed` once it has applied the filter.
  await page.evaluate(`new Promise(function wait(done) {
    requestAnimationFrame(() => document.querySelector('[aria-pressed]') ? setTimeout(done) : wait(done));
  })`);
  const tookMs = performance.now() - startMs;
  const rows = await page.locator('[data-row]').count();
  console.log(`${request} request: ${rows} rows after ${tookMs.toFixed(0)} ms (at most ${AT_MOST_MS})`);
  if (tookMs > AT_MOST_MS) process.exitCode = 1;
  await page.close();
}
