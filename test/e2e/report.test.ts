import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import axe from 'axe-core';
import { type Browser, chromium, type Locator, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { getOrAdd } from '../../src/core/kernel/maps.js';
import { renderCampaignHtml } from '../../src/results/report/campaign-html.js';
import { renderHtml } from '../../src/results/report/run-html.js';
import { serveResults } from '../../src/results/report/serve.js';
import { ResultsStore } from '../../src/results/store/results.js';
import { nightly, sized } from '../support/nightly.js';
import { expand, isInView, labelsOf } from '../support/report-page.js';
import { findChromium } from '../support/requirements.js';
import { sampleCampaign, sampleHunt } from '../unit/results/report/sample-campaign.js';
import { writeSampleCertificate } from '../unit/results/report/sample-certificate.js';
import { addLog } from '../unit/results/report/sample-logs.js';
import { addMessages } from '../unit/results/report/sample-messages.js';
import { writePbftRun } from '../unit/results/report/sample-pbft-run.js';
import { type SampleOptions, writeSampleRun } from '../unit/results/report/sample-run.js';
import { writeTwinRun } from '../unit/results/report/sample-twins.js';

const executablePath = findChromium();
const QUIET = [
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

const PHONE = { viewport: { width: 390, height: 844 } };
const LAPTOP = { viewport: { width: 1366, height: 768 } };
/** Its stale read is at 2.2 s. */
const DETAILED = { verdict: 'invalid', seconds: 4, isDetailed: true } as const;

/** A page, with its errors and its network requests. */
interface Opened {
  readonly page: Page;
  readonly complaints: string[];
  readonly requests: string[];
}

interface Screen {
  readonly viewport?: { readonly width: number; readonly height: number };
}

/** What axe-core found. */
interface Barriers {
  readonly violations: readonly { readonly id: string; readonly nodes: readonly { readonly html: string }[] }[];
}

describe.skipIf(executablePath === undefined)('a report in a browser', () => {
  let root: string;
  let browser: Browser;
  /** The tests share one tab, because a new one costs more than a test. */
  let tab: Page;
  const reportFiles = new Map<string, Promise<string>>();

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'assay-browser-'));
    browser = await chromium.launch({ ...(executablePath !== undefined && { executablePath }), args: QUIET });
    tab = await browser.newPage();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(root, { recursive: true, force: true });
  });

  async function openUrl(url: string, screen: Screen = {}): Promise<Opened> {
    const { viewport = { width: 1280, height: 900 } } = screen;
    const page = tab.removeAllListeners();
    // Otherwise an address that differs only after its `#` would not load the page again.
    await page.goto('about:blank');
    await page.mouse.move(0, 0);
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme: 'light', reducedMotion: 'reduce' });
    const complaints: string[] = [];
    const requests: string[] = [];
    page.on('console', (message) => complaints.push(`${message.type()}: ${message.text()}`));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('dialog', (dialog) => {
      complaints.push(`dialog: ${dialog.message()}`);
      void dialog.dismiss();
    });
    page.on('request', (request) => requests.push(request.url()));
    await page.goto(url);
    return { page, complaints, requests };
  }

  /** Tests share each report. A detailed one also has messages, and a log line every 10 ms. */
  async function openRun(
    sample: SampleOptions & { seconds: number; isDetailed?: true },
    screen: Screen = {},
  ): Promise<Opened> {
    const file = await getOrAdd(reportFiles, JSON.stringify(sample), async () => {
      const { seconds, text = '', isDetailed } = sample;
      const { folder } = writeSampleRun(mkdtempSync(join(root, 'run-')), sample);
      if (isDetailed) {
        addMessages(folder, seconds, text);
        const lines = Array.from({ length: seconds * 100 }, (_, index) => `tick ${index} ${text}`);
        addLog(folder, 'n2', lines, 10_000);
      }
      writeFileSync(join(folder, 'report.html'), await renderHtml(folder));
      return join(folder, 'report.html');
    });
    const opened = await openUrl(pathToFileURL(file).href, screen);
    await timelineOf(opened.page).and(opened.page.locator('[data-from-us]')).waitFor();
    return opened;
  }

  const timelineOf = (page: Page) => page.getByRole('application');
  const shown = async (timeline: Locator) => {
    // Wait for the next frame, in which the timeline is drawn.
    await timeline.page().evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    const [fromUs, toUs] = [await timeline.getAttribute('data-from-us'), await timeline.getAttribute('data-to-us')];
    return { fromUs: Number(fromUs), toUs: Number(toUs), spanUs: Number(toUs) - Number(fromUs) };
  };

  /** Looks for a point on the timeline whose tooltip matches `text`, and moves the pointer there. */
  async function findOnTimeline(page: Page, text: RegExp): Promise<{ x: number; y: number }> {
    await page.evaluate('document.querySelector("#instrument").scrollIntoView({ behavior: "instant" })');
    const place = (await page.evaluate(`(${SCAN})(${text})`)) as { x: number; y: number } | null;
    if (!place) throw new Error(`nothing on the timeline says ${text}`);
    await page.mouse.move(place.x, place.y);
    return place;
  }

  it('opens without errors and without network requests', async () => {
    const { page, complaints, requests } = await openRun({ verdict: 'valid', seconds: 20 });
    expect(await page.getByRole('heading', { level: 1 }).textContent()).toBe('Valid');
    expect(await page.locator('.inspector').textContent()).toContain('This run has no node logs.');
    expect(complaints).toEqual([]);
    expect(requests.filter((url) => !url.startsWith('file:') && !url.startsWith('data:'))).toEqual([]);
    expect(requests.filter((url) => url.startsWith('file:'))).toHaveLength(1);
  });

  it('of an invalid run shows the anomaly’s story and the timeline around it', async () => {
    const { page, complaints } = await openRun({ verdict: 'invalid', seconds: 20 });
    const story = page.locator('#anomaly .story li');
    expect(await story.count()).toBe(4);
    expect(await story.last().textContent()).toContain(
      'n5 answered a read of k9 with 41, but 42 had been acknowledged',
    );
    expect(await story.first().isVisible()).toBe(true);
    const top = (await story.first().boundingBox())?.y ?? Number.POSITIVE_INFINITY;
    expect(top).toBeLessThan(900);
    expect(await page.locator('#anomaly svg:visible text', { hasText: 'read k9 → 41 (n5)' }).count()).toBe(1);
    // The sample's stale read is at 11 s.
    const { fromUs, toUs } = await shown(timelineOf(page));
    expect(fromUs).toBeGreaterThan(10_800_000);
    expect(toUs).toBeLessThan(11_300_000);
    expect(complaints).toEqual([]);
  });

  describe.each([
    ['a phone', PHONE],
    ['a laptop', LAPTOP],
  ])('on %s', (_, screen) => {
    let page: Page;
    beforeAll(async () => {
      ({ page } = await openRun(DETAILED, screen));
    });
    const group = (name: string) => page.getByRole('group', { name, exact: true });

    async function expectAnomalyInView(): Promise<void> {
      const command = group('Debug command');
      expect(await command.textContent()).toMatch(/^npx --no assay debug \S+ --at 2\.2\d{5}s$/);
      const tick = Math.floor(100 * Number(/--at (.*)s/.exec((await command.textContent()) ?? '')?.[1]));
      const parts = [
        page.locator('.events [aria-current]', { hasText: 'n5 answered a read of k9' }),
        page.locator('.tracks'),
        command,
        group('Node status').getByRole('row', { name: /^n1/ }),
        group('Logs').getByText(`tick ${tick}`),
        ...(screen === LAPTOP ? [group('Messages and steps').locator('li:has(+ .now)')] : []),
      ];
      for (const part of parts) expect(await isInView(part), String(part)).toBe(true);
    }

    it('a click on the anomaly shows it in one viewport with the logs, status and debug command of its moment', async () => {
      await page.locator('.events .fault').first().click();
      expect(await group('Selected item').textContent()).toContain('confirmed');
      await page.evaluate('scrollTo(0, 0)');
      await page.getByRole('button', { name: 'Show on the timeline' }).click();
      await expectAnomalyInView();
    });

    it('the keyboard does the same, and steps through the log', async () => {
      await timelineOf(page).press('f');
      await page.keyboard.press('Shift+Tab');
      await page.evaluate('scrollTo(0, 0)');
      await page.keyboard.press('Home');
      expect(await page.locator('.events [aria-current]:focus-visible').count()).toBe(1);
      await expectAnomalyInView();
      await group('Logs').locator('[tabindex="0"]').press('End');
      const tick = Number(/tick (\d+)/.exec((await group('Selected item').textContent()) ?? '')?.[1]);
      await page.keyboard.press('ArrowDown');
      expect(await group('Debug command').textContent()).toContain(`--at ${((tick + 1) / 100).toFixed(6)}s`);
      expect(await isInView(group('Logs').locator('.chosen :focus'))).toBe(true);
    });

    it('no label overlaps another or leaves the screen, and every drawing names the bad read', async () => {
      await page.evaluate(expand('details'));
      const drawings = await labelsOf(page, 'a');
      expect(drawings).toHaveLength(3);
      for (const { texts } of drawings) expect(texts.join()).toContain('read k9 → 41');
      expect([...drawings, ...(await labelsOf(page, '0'))].flatMap(({ problems }) => problems)).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(screen.viewport.width);
    });
  });

  it('selects two leaders when the second one appears, and ends a story at the earliest violation', async () => {
    const { folder, record } = writeSampleRun(mkdtempSync(join(root, 'run-')), { verdict: 'invalid', seconds: 4 });
    const story = ['Log of n1:\nI lead'];
    const anomalies = [{ kind: 'two-leaders', title: 'two led', story, operations: [], fromUs: 5e5, toUs: 1e6 }];
    const checks = [{ checker: 'status', verdict: 'invalid', summary: '', facts: {}, anomalies }, ...record.checks];
    writeFileSync(join(folder, 'run.json'), JSON.stringify({ ...record, checks, story: ['Both lead.'] }));
    const file = join(folder, 'report.html');
    writeFileSync(file, await renderHtml(folder));
    const { page } = await openUrl(`${pathToFileURL(file).href}#item=anomaly-2-step-1`);
    const inspector = page.locator('.inspector');
    await timelineOf(page).press('a');
    expect(await inspector.textContent()).toMatch(/two led.*--at 1\.000000s/);
    await page.locator('.events').getByText('Log of n1:').click();
    expect(await inspector.textContent()).toContain('I lead');
    await page.keyboard.press('Home');
    expect(await inspector.textContent()).toMatch(/^At 1\.000 s.*--at step:1/);
  });

  it('says what it lacks for a moment, and has no debug command for a run in Docker', async () => {
    const { folder, record } = writeSampleRun(mkdtempSync(join(root, 'run-')), { verdict: 'valid', seconds: 1 });
    writeFileSync(
      join(folder, 'run.json'),
      JSON.stringify({ ...record, options: { ...record.options, backend: 'docker' } }),
    );
    addLog(folder, 'n1', Array(5000).fill('tick'), 1000);
    const file = join(folder, 'report.html');
    writeFileSync(file, await renderHtml(folder));
    const { page } = await openUrl(`${pathToFileURL(file).href}#at=0.5`);
    const text = await page.locator('.inspector').textContent();
    expect(text).toContain('leaves out the log lines of n1');
    expect(text).toMatch(/leaves out the messages.*assay report \S+ --around 0\.500s/);
    expect(text).not.toContain('assay debug');
  });

  it('zooms by button, key and wheel, and shows the whole run again', async () => {
    const { page } = await openRun({ verdict: 'valid', seconds: 20 });
    const timeline = timelineOf(page);
    const whole = await shown(timeline);
    expect(whole).toEqual({ fromUs: 0, toUs: 25_000_000, spanUs: 25_000_000 });
    await page.getByRole('button', { name: 'Zoom in' }).click();
    const byButton = await shown(timeline);
    expect(byButton.spanUs).toBeCloseTo(whole.spanUs / 2, -2);
    await timeline.focus();
    await page.keyboard.press('+');
    const byKey = await shown(timeline);
    expect(byKey.spanUs).toBeLessThan(byButton.spanUs);
    await page.keyboard.press('ArrowRight');
    expect((await shown(timeline)).fromUs).toBeGreaterThan(byKey.fromUs);
    await timeline.hover({ position: { x: 500, y: 60 } });
    await page.mouse.wheel(0, -200);
    expect((await shown(timeline)).spanUs).toBeLessThan(byKey.spanUs * 0.9);
    await page.getByRole('button', { name: 'Show the whole run' }).click();
    expect(await shown(timeline)).toEqual(whole);
  });

  it('keeps the selection in view while it zooms', async () => {
    const { page } = await openRun(DETAILED);
    await page.getByRole('button', { name: 'Show on the timeline' }).first().click();
    const selected = await page.locator('.inspector h3').first().textContent();
    const selectedUs = Number(/[\d.]+/.exec(selected ?? '')?.[0]) * 1e6;
    for (let presses = 0; presses < 2; presses++) {
      await timelineOf(page).press('+');
      await page.getByRole('button', { name: 'Zoom in' }).click();
    }
    const { fromUs, toUs } = await shown(timelineOf(page));
    // The inspector rounds to milliseconds.
    expect([fromUs - 500 <= selectedUs, selectedUs <= toUs + 500]).toEqual([true, true]);
  });

  it('lets the page scroll past the timeline until the reader clicks the timeline', async () => {
    const { page } = await openRun({ verdict: 'valid', seconds: 20 });
    const timeline = timelineOf(page);
    const before = await shown(timeline);
    await timeline.hover({ position: { x: 500, y: 60 } });
    const scrolled = Number(await page.evaluate('window.scrollY'));
    await page.mouse.wheel(0, 300);
    await expect.poll(() => page.evaluate('window.scrollY'), { timeout: 30_000 }).toBeGreaterThan(scrolled);
    expect(await shown(timeline)).toEqual(before);
  });

  nightly(it)('moves the timeline when the reader drags it', async () => {
    const { page } = await openRun({ verdict: 'invalid', seconds: 20 });
    const timeline = timelineOf(page);
    await timeline.scrollIntoViewIfNeeded();
    const before = await shown(timeline);
    const box = await timeline.boundingBox();
    if (!box) throw new Error('the timeline has no box');
    await page.mouse.move(box.x + 600, box.y + 30);
    await page.mouse.down();
    await page.mouse.move(box.x + 500, box.y + 30, { steps: 4 });
    await page.mouse.up();
    const after = await shown(timeline);
    expect(Math.abs(after.spanUs - before.spanUs)).toBeLessThanOrEqual(1);
    expect(after.fromUs).toBeGreaterThan(before.fromUs);
    // Dragging does not change the selection, unlike a click.
    expect(await page.locator('.pinned').textContent()).toContain('n5 answered a read of k9');
  });

  it('shows the details of the operation under the pointer, and keeps them after a click', async () => {
    const { page } = await openRun({ verdict: 'invalid', seconds: 20 });
    const { x, y } = await findOnTimeline(page, /read k9 → 41/);
    const tip = await page.locator('.tip').textContent();
    for (const part of ['process10004', 'ok: acknowledged', 'after 2.30 ms', 'answered byn5', 'prove the anomaly']) {
      expect(tip).toContain(part);
    }
    await page.mouse.click(x, y);
    await page.mouse.move(0, 0);
    expect(await page.locator('.tip').isVisible()).toBe(false);
    expect(await page.locator('.pinned b').textContent()).toBe('read k9 → 41');
  });

  it('shows the details of the fault under the pointer: its probes and the operations acknowledged meanwhile', async () => {
    const { page } = await openRun({ verdict: 'valid', seconds: 20 });
    await findOnTimeline(page, /partition: cut/);
    const tip = await page.locator('.tip').textContent();
    expect(tip).toMatch(/injectedconfirmed: n1→n2: connect timed out/);
    expect(tip).toMatch(/acknowledged meanwhile\d+/);
  });

  it('shows a twin below its node, who heard which, and the twin’s log', async () => {
    const folder = writeTwinRun(mkdtempSync(join(root, 'run-')));
    const file = join(folder, 'report.html');
    writeFileSync(file, await renderHtml(folder, { aroundUs: 8e6 }));
    const { page, complaints } = await openUrl(pathToFileURL(file).href);
    await timelineOf(page).and(page.locator('[data-from-us]')).waitFor();
    const twin = await findOnTimeline(page, /n1′: heard by n2 n3.*n1 tells n4 one thing/);
    expect((await findOnTimeline(page, /n2: hears n1′/)).y).toBeGreaterThan(twin.y);
    expect(await page.getByLabel('Whose log').locator('option').allTextContents()).toContain('n1′');
    expect(complaints).toEqual([]);
  });

  it('shows replicas with their views, traitors in a separate strip, and the phases of batches', async () => {
    const { folder } = writePbftRun(mkdtempSync(join(root, 'run-')), { behaviour: 'silent' });
    const file = join(folder, 'report.html');
    writeFileSync(file, await renderHtml(folder));
    const { page, complaints } = await openUrl(pathToFileURL(file).href);
    await timelineOf(page).and(page.locator('[data-from-us]')).waitFor();
    await findOnTimeline(page, /n1: traitor, silent/);
    expect(await page.locator('.tip').textContent()).toMatch(/misdeeds[1-9]\d*, counted by the traitor itself/);
    await findOnTimeline(page, /n2: primaryview1/);
    const phases = page.locator('#phases');
    await phases.getByRole('heading').click();
    expect(await phases.locator('details.more').count()).toBeGreaterThan(1);
    const open = phases.locator('details.more[open]');
    expect(await open.count()).toBe(1);
    expect(await open.locator('tr.between').first().textContent()).toMatch(/^View 1, primary n2/);
    expect(await open.locator('td.turned').count()).toBeGreaterThan(5);
    const last = phases.locator('details.more').last();
    await last.locator('summary').click();
    await last.getByRole('button', { name: 'Show on the timeline' }).click();
    expect((await shown(timelineOf(page))).fromUs).toBeGreaterThan(0);
    expect(complaints).toEqual([]);
  });

  it('scrolls wide tables of phases within a phone’s page', async () => {
    const { folder } = writePbftRun(mkdtempSync(join(root, 'run-')), { size: 7 });
    const file = join(folder, 'report.html');
    writeFileSync(file, await renderHtml(folder));
    const { page } = await openUrl(`${pathToFileURL(file).href}#phases`, PHONE);
    await page.locator('table.phases:visible').waitFor();
    const [content, screen] = (await page.evaluate('[document.documentElement.scrollWidth, innerWidth]')) as number[];
    expect(content).toBeLessThanOrEqual(screen ?? 0);
  });

  nightly(it)('shows messages on the timeline, and beside it the logs of the same time', async () => {
    const text = '<img src=x onerror=alert(1)>';
    const { page, complaints } = await openRun({ ...DETAILED, text });
    const logs = page.getByRole('group', { name: 'Logs' });
    // The sample's stale read is at 2.2 s.
    await logs.locator('li', { hasText: `tick 221 ${text}` }).waitFor();
    await page.getByText('Messages between the nodes').click();
    await page.getByRole('button', { name: 'Explore the messages' }).click();
    await findOnTimeline(page, /Ping<img.* from n1 to n5.*arrivedno.*"round"/);
    await logs.getByRole('searchbox').fill('TICK 30 ');
    await logs.getByRole('button', { name: '0.300 s' }).click();
    await logs.locator('.chosen', { hasText: 'tick 30 ' }).waitFor();
    expect((await shown(timelineOf(page))).toUs).toBeLessThan(400_000);
    expect(await page.locator('img').count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('is deleted from the list only after the reader agrees', async () => {
    const results = join(root, 'deleted');
    const { folder, record } = writeSampleRun(join(results, 'old'), { verdict: 'valid', seconds: 1 });
    writeFileSync(join(folder, 'run.json'), JSON.stringify({ ...record, id: 'old' }));
    writeFileSync(join(folder, 'report.html'), '');
    const server = await serveResults({ store: new ResultsStore(results), port: 0 });
    try {
      const { page, complaints, requests } = await openUrl(server.url);
      await page.getByRole('button', { name: 'Delete old' }).click();
      expect(complaints).toEqual(['dialog: Delete old? This cannot be undone.']);
      page.removeAllListeners('dialog').on('dialog', (dialog) => void dialog.accept());
      await page.getByRole('button', { name: 'Delete old' }).click();
      await page.locator('#count', { hasText: '0' }).waitFor();
      expect(existsSync(folder)).toBe(false);
      expect(requests.filter((url) => url.endsWith('/old'))).toHaveLength(1);
    } finally {
      await server.close();
    }
  });

  it('steps through operations by keyboard', async () => {
    const { page } = await openRun({ verdict: 'valid', seconds: 20 });
    await timelineOf(page).focus();
    await page.keyboard.press('n');
    const first = await page.locator('.pinned').textContent();
    await page.keyboard.press('n');
    const second = await page.locator('.pinned').textContent();
    expect(second).toContain('process');
    expect(second).not.toBe(first);
    await page.keyboard.press('p');
    expect(await page.locator('.pinned').textContent()).toBe(first);
  });

  nightly(it)('finds operations, and opens the same place from a copied address', async () => {
    const { page } = await openRun({ verdict: 'invalid', seconds: 10 });
    const find = page.getByRole('search');
    const found = find.getByRole('status');
    expect(await found.textContent()).toMatch(/^[\d,]+ operations$/);
    await find.getByLabel('key').fill('k9');
    expect(await found.textContent()).toMatch(/^3 of /);
    await find.getByLabel('value').fill('42');
    expect(await found.textContent()).toMatch(/^1 of /);
    await find.getByRole('button', { name: 'Next operation' }).click();
    expect(await page.locator('.pinned b').textContent()).toBe('write k9 42');
    await expect.poll(() => page.url(), { timeout: 30_000 }).toMatch(/key=k9.*op=/);
    const place = await shown(timelineOf(page));

    const { page: copy } = await openUrl(page.url());
    await timelineOf(copy).and(copy.locator('[data-from-us]')).waitFor();
    expect(await copy.locator('.pinned b').textContent()).toBe('write k9 42');
    expect(await copy.getByRole('search').getByRole('status').textContent()).toMatch(/^1 of /);
    expect(Math.abs((await shown(timelineOf(copy))).fromUs - place.fromUs)).toBeLessThanOrEqual(1);
  });

  it("has a certificate's answers on its first screen, and opens folds for a link, a search and printing", async () => {
    const { folder } = await writeSampleCertificate(mkdtempSync(join(root, 'certified-')));
    const url = pathToFileURL(folder.file('certificate.html')).href;
    const { page } = await openUrl(url, { viewport: { width: 1280, height: 800 } });
    const header = page.locator('header');
    const contents = page.getByRole('navigation', { name: 'Contents' });
    expect(await isInView(contents)).toBe(true);
    expect(await header.textContent()).toMatch(
      /First failure.*Buildraft.*Profilequick, in the simulator.*Not testedDocker; Membership changes/s,
    );
    expect(await header.locator('dd a').first().getAttribute('href')).toBe('../invalid/report.html');

    const isShown = (id: string) => page.locator(`#${id} table`).first().isVisible();
    const shown = () => Promise.all(['runs', 'build', 'faults'].map(isShown));
    expect(await shown()).toEqual([false, false, false]);
    await contents.getByRole('link', { name: 'Runs' }).click();
    await expect.poll(shown).toEqual([true, false, false]);
    // A text fragment searches the page as Ctrl-F does.
    await openUrl(`${url}#:~:text=Digest`, PHONE);
    await expect.poll(shown).toEqual([false, true, false]);
    await page.evaluate(expand('details'));
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.viewport.width);

    await openUrl(url);
    const printsFold = () => page.evaluate("document.querySelector('#faults table').checkVisibility()");
    expect(await printsFold()).toBe(false);
    await page.emulateMedia({ media: 'print' });
    try {
      expect(await printsFold()).toBe(true);
    } finally {
      await page.emulateMedia({ media: null });
    }
  });

  it('has no barrier that axe-core finds, in light and dark, on a laptop and a phone', async () => {
    const results = join(root, 'accessible');
    const { record } = writeSampleRun(join(results, 'valid'), { verdict: 'valid', seconds: 3 });
    writeSampleRun(join(results, 'invalid'), { verdict: 'invalid', seconds: 3 });
    addMessages(join(results, 'invalid'), 3);
    addLog(join(results, 'invalid'), 'n1', ['ready', 'elected'], 1_650_000);
    writeSampleRun(join(results, 'unknown'), { verdict: 'unknown', seconds: 3 });
    writePbftRun(join(results, 'pbft'));
    const campaigns = { campaign: sampleCampaign([{ ...record, id: 'valid' }]), hunt: sampleHunt(record) };
    for (const [id, campaign] of Object.entries(campaigns)) {
      mkdirSync(join(results, id));
      writeFileSync(join(results, id, 'campaign.json'), JSON.stringify(campaign));
      writeFileSync(join(results, id, 'campaign.html'), renderCampaignHtml(campaign));
    }
    const { folder: certified } = await writeSampleCertificate(join(root, 'certified'));
    cpSync(certified.path, join(results, 'certified'), { recursive: true });
    const server = await serveResults({ store: new ResultsStore(results), port: 0 });
    try {
      const reports = ['valid', 'invalid', 'unknown', 'pbft'].map((id) => `${id}/report.html`);
      for (const path of sized(
        ['invalid/report.html'],
        ['', ...reports, 'campaign/campaign.html', 'hunt/campaign.html', 'certified/certificate.html'],
      )) {
        const { page } = await openUrl(`${server.url}${path}`);
        if (reports.includes(path)) await timelineOf(page).waitFor();
        await page.evaluate(expand('.fold'));
        await page.evaluate(axe.source);
        for (const [colorScheme, width] of [
          ['light', 1440],
          ['dark', 390],
        ] as const) {
          await page.emulateMedia({ colorScheme });
          await page.setViewportSize({ width, height: 900 });
          const { violations } = (await page.evaluate('axe.run({ resultTypes: ["violations"] })')) as Barriers;
          const found = violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
          expect.soft(found, `/${path}, ${colorScheme}, ${width} pixels`).toEqual([]);
        }
      }
    } finally {
      await server.close();
    }
  });

  it('runs no script that a system under test puts into its answers', async () => {
    const text = '</script><script>alert(1)</script><img src=x onerror=alert(2)>';
    const { page, complaints, requests } = await openRun({ verdict: 'invalid', seconds: 10, text });
    await findOnTimeline(page, /<script>alert\(1\)/);
    expect(complaints).toEqual([]);
    expect(requests).toHaveLength(requests.filter((url) => url.startsWith('file:') || url.startsWith('data:')).length);
    expect(await page.locator('img').count()).toBe(0);
  });

  nightly(it)('fits the width of a phone and a laptop with every verdict', async () => {
    for (const screen of [PHONE, LAPTOP]) {
      for (const verdict of ['valid', 'invalid', 'unknown'] as const) {
        const { page } = await openRun({ verdict, seconds: 20 }, screen);
        await page.evaluate(expand('.fold'));
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(screen.viewport.width);
      }
    }
  });

  nightly(it)('draws 12,000 operations within a few frames', async () => {
    const { page } = await openRun({ verdict: 'valid', seconds: 60 });
    const drawsMs = (await page.evaluate(DRAW_TIMES)) as number[];
    expect(drawsMs).toHaveLength(12);
    // Judge only the fastest frame: slower ones reflect other work on the machine.
    expect(Math.min(...drawsMs)).toBeLessThan(80);
  });

  it('is reachable from the filtered list of results, and from a campaign', async () => {
    const results = join(root, 'results');
    const { record } = writeSampleRun(join(results, 'valid'), { verdict: 'valid', seconds: 5 });
    writeSampleRun(join(results, 'invalid'), { verdict: 'invalid', seconds: 5 });
    const campaign = sampleCampaign([{ ...record, id: 'valid' }]);
    writeSampleRun(join(results, 'campaign'), { verdict: 'valid', seconds: 1 });
    rmSync(join(results, 'campaign', 'run.json'));
    writeFileSync(join(results, 'campaign', 'campaign.json'), JSON.stringify(campaign));
    writeFileSync(join(results, 'campaign', 'campaign.html'), renderCampaignHtml(campaign));
    const server = await serveResults({ store: new ResultsStore(results), port: 0 });
    try {
      const { page, complaints, requests } = await openUrl(server.url);
      expect(await page.locator('[data-row]:visible').count()).toBe(3);
      expect(await page.locator('[data-row]').first().getAttribute('data-row')).toBe('invalid');
      await page.getByRole('searchbox').fill('stale read');
      expect(await page.locator('[data-row]:visible .anomalies').allTextContents()).toEqual(['stale-read ']);
      await page.getByRole('searchbox').fill('linearizability');
      expect(await page.locator('[data-row]:visible .broken').allTextContents()).toEqual(['Violated: Linearizability']);
      expect(await page.locator('#count').textContent()).toBe('1 of 3');
      await page.getByRole('button', { name: 'Also show 2 where it held' }).click();
      expect(await page.locator('[data-row]:visible').count()).toBe(3);
      await page.getByRole('searchbox').fill('');
      await page.getByRole('button', { name: 'Valid 2' }).click();
      expect(await page.locator('tbody:visible [data-row]').count()).toBe(2);
      await page.getByRole('searchbox').fill('invalid reads=follower');
      expect(await page.locator('[data-row]:visible').count()).toBe(1);
      expect(await page.locator('#count').textContent()).toBe('1 of 3');
      await page.locator('[data-row]:visible a').first().click();
      expect(await page.getByRole('heading', { level: 1 }).textContent()).toBe('Invalid');
      await page.goBack();
      expect(await page.locator('#count').textContent()).toBe('1 of 3');
      await page.getByRole('searchbox').fill('');
      await page.getByRole('link', { name: /^Campaign/ }).click();
      await page
        .getByRole('link', { name: /, register: .*1 run/ })
        .first()
        .click();
      expect(page.url()).toBe(`${server.url}valid/report.html`);
      expect(complaints).toEqual([]);
      expect(requests.filter((url) => !url.startsWith(server.url) && !url.startsWith('data:'))).toEqual([]);
    } finally {
      await server.close();
    }
  });
});

/** Scans the timeline with synthetic pointer events, much faster than a real pointer could. */
const SCAN = `(text) => {
  const canvas = document.querySelector('[role="application"]');
  const tip = document.querySelector('.tip');
  const box = canvas.getBoundingClientRect();
  for (let y = 4; y < Math.min(box.height, innerHeight - box.top); y += 9) {
    for (let x = 100; x < box.width - 14; x += 12) {
      const place = { clientX: box.left + x, clientY: box.top + y };
      canvas.dispatchEvent(new PointerEvent('pointermove', place));
      if (!tip.hidden && text.test(tip.textContent)) return { x: place.clientX, y: place.clientY };
    }
  }
  return null;
}`;

/**
 * Measures frames that draw the whole run. The timeline requests its callback first, so the frame's second callback runs
 * after the drawing.
 */
const DRAW_TIMES = `(async () => {
  const canvas = document.querySelector('[role="application"]');
  const times = [];
  for (let round = 0; round < 12; round++) {
    canvas.dispatchEvent(new KeyboardEvent('keydown', { key: '0' }));
    times.push(await new Promise((done) => requestAnimationFrame((start) => done(performance.now() - start))));
  }
  return times;
})()`;
