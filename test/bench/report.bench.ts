import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { renderHtml } from '../../src/results/report/run-html.js';
import { findChromium } from '../support/requirements.js';
import { addMessages } from '../unit/results/report/sample-messages.js';
import { writeSampleRun } from '../unit/results/report/sample-run.js';

// Goal: a report of at most 15 MB, which responds after 2 s and draws a frame in 50 ms.

const OPERATIONS = 150_000;
const RATE = 2500;
const AT_MOST = { megabytes: 15, readyMs: 2000, frameMs: 50 };

/**
 * Measures the report of a run with 150,000 operations and 3,000 messages in Chromium: its size, the time until the
 * timeline answers, the slowest frame while the reader moves, zooms and filters, and whether every operation is there.
 * Times are processor time of the page, because other programs use the machine too.
 *
 * `npm run bench -- report`
 */
export default async function reportBench(): Promise<void> {
  const executablePath = findChromium();
  if (executablePath === undefined) throw new Error('Chromium is not there: install it, or set its path');
  const folder = mkdtempSync(join(tmpdir(), 'assay-report-'));
  const browser = await chromium.launch({ executablePath, args: ['--no-sandbox'] });
  try {
    // Run 20 % longer, because operations are dropped while faults keep all clients busy.
    const seconds = Math.ceil((OPERATIONS * 1.2) / RATE);
    const { invoked } = writeSampleRun(folder, { verdict: 'invalid', seconds, rate: RATE, concurrency: 50 });
    addMessages(folder, seconds);
    const file = join(folder, 'report.html');
    writeFileSync(file, await renderHtml(folder));
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
    const session = await page.context().newCDPSession(page);
    await session.send('Performance.enable', { timeDomain: 'threadTicks' });
    const busyMs = async () => {
      const { metrics } = await session.send('Performance.getMetrics');
      return 1000 * (metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN);
    };
    await page.goto(pathToFileURL(file).href);
    await page.locator('canvas[data-from-us]').waitFor();
    await page.getByRole('button', { name: 'Zoom in' }).click();
    const readyMs = await busyMs();
    const shown = await page.getByRole('search').locator('output').textContent();
    console.log(`${invoked.toLocaleString('en')} operations, of which the page has ${shown}`);
    report('size', statSync(file).size / 1e6, AT_MOST.megabytes, 'MB');
    report('ready to use after', readyMs, AT_MOST.readyMs, 'ms');
    for (const [name, action] of Object.entries(ACTIONS)) {
      let slowest = 0;
      for (let round = 0; round < 10; round++) {
        const before = await busyMs();
        await page.evaluate(DO(action));
        slowest = Math.max(slowest, (await busyMs()) - before);
      }
      report(`slowest frame: ${name}`, slowest, AT_MOST.frameMs, 'ms');
    }
    if (invoked < OPERATIONS || shown !== `${invoked.toLocaleString('en')} operations`) process.exitCode = 1;
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function report(what: string, figure: number, atMost: number, unit: string): void {
  console.log(`${what}: ${figure.toFixed(1)} ${unit} (at most ${atMost})`);
  if (figure > atMost) process.exitCode = 1;
}

/** User actions on the timeline. Each is measured ten times. */
const ACTIONS = {
  'the whole run': `press('0')`,
  zoom: `press('+')`,
  move: `press('ArrowRight')`,
  'all messages': `press('a'); for (let step = 0; step < 7; step++) press('-')`,
  filter: `press('0'); outcome.selectedIndex = 1 - outcome.selectedIndex; outcome.dispatchEvent(new Event('input', { bubbles: true }))`,
};

/** Does something on the page, and waits until the timeline has drawn it. */
const DO = (action: string) => `(async () => {
  const outcome = [...document.querySelectorAll('.finder select')].at(-1);
  const press = (key) => document.querySelector('[role="application"]').dispatchEvent(new KeyboardEvent('keydown', { key }));
  ${action};
  await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
})()`;
