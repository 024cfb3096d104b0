import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { AssayError } from '../../../../src/core/kernel/errors.js';
import { renderCampaignHtml } from '../../../../src/results/report/campaign-html.js';
import { type ResultsServer, serveResults } from '../../../../src/results/report/serve.js';
import { compress } from '../../../../src/results/store/compress.js';
import { ResultsStore } from '../../../../src/results/store/results.js';
import { runOptions } from '../../../../src/run/plan/defaults.js';
import { sampleCampaign } from './sample-campaign.js';
import { writeSampleRun } from './sample-run.js';

let root: string;
let store: ResultsStore;
let server: ResultsServer;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'assay-serve-'));
  writeFileSync(join(root, 'secret.txt'), 'not for the browser');
  const results = join(root, 'results');
  const { record } = writeSampleRun(join(results, '20261123T140000-valid'), { verdict: 'valid', seconds: 3 });
  writeSampleRun(join(results, '20261123T140100-killed'), { verdict: 'valid', seconds: 3, finished: false });
  const hostile = writeSampleRun(join(results, '20261123T140200-hostile'), { verdict: 'invalid', seconds: 3 });
  writeFileSync(
    join(hostile.folder, 'run.json'),
    JSON.stringify({
      ...hostile.record,
      startedAt: '2026-11-23T15:00:00.000Z',
      options: { ...hostile.record.options, workload: '<script>x' },
    }),
  );
  writeFileSync(join(hostile.folder, 'report.html'), 'the report as it was written');
  mkdirSync(join(results, '20261123T140300-broken'));
  writeFileSync(join(results, '20261123T140300-broken', 'run.json'), '{"format": 1,');
  mkdirSync(join(results, '20261123T140400-stray'));
  writeFileSync(join(results, '20261123T140400-stray', 'notes.txt'), 'neither run nor campaign');
  const campaign = sampleCampaign([record], { startedAt: '2026-11-23T13:00:00.000Z' });
  mkdirSync(join(results, campaign.id));
  writeFileSync(join(results, campaign.id, 'campaign.json'), JSON.stringify(campaign));
  writeFileSync(join(results, campaign.id, 'campaign.html'), renderCampaignHtml(campaign));
  symlinkSync('20261123T140000-valid', join(results, 'latest'));
  store = new ResultsStore(results);
  server = await serveResults({ store, port: 0 });
});
afterAll(async () => {
  await server.close();
  rmSync(root, { recursive: true, force: true });
});

const get = async (path: string) => {
  const response = await fetch(new URL(path, server.url));
  return { status: response.status, type: response.headers.get('content-type') ?? '', text: await response.text() };
};

/** Sends a path unchanged. `fetch` would resolve its dots, so the server would never see them. */
function rawGet(path: string): Promise<{ status: number; text: string }> {
  const { hostname, port } = new URL(server.url);
  return new Promise((resolve, reject) => {
    const sent = request({ hostname, port, path }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (chunk) => {
        text += chunk;
      });
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    });
    sent.on('error', reject).end();
  });
}

function statusFor(url: string, method: string, host: string): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(url, { method, headers: { host, origin: `http://${host}` } }, (response) =>
      resolve(response.resume().statusCode),
    )
      .on('error', reject)
      .end();
  });
}

describe('the Host of a request', () => {
  const paths = ['', '20261123T140000-valid/run.json', 'missing'];

  it.each(['GET', 'HEAD', 'POST', 'PUT', 'OPTIONS', 'DELETE'])('is refused for %s if it is foreign', async (method) => {
    for (const host of ['other.example', 'localhost.other.example:7300', '127.0.0.1.other.example', 'a@localhost']) {
      for (const path of paths) expect(await statusFor(server.url + path, method, host), `${host}/${path}`).toBe(403);
    }
  });

  it('may be any name of this machine, with the port of a tunnel', async () => {
    for (const host of ['localhost', 'LocalHost:8080', '127.0.0.1:1', '[::1]:7300']) {
      expect(await statusFor(server.url, 'GET', host), host).toBe(200);
    }
  });

  it('may be a name that the user allowed, which can read but not delete', async () => {
    const proxied = await serveResults({ store, port: 0, allowedHosts: ['proxy.example'] });
    onTestFinished(() => proxied.close());
    expect(await statusFor(proxied.url, 'GET', 'proxy.example:443')).toBe(200);
    expect(await statusFor(`${proxied.url}20261123T140000-valid`, 'DELETE', 'proxy.example')).toBe(403);
    expect(await statusFor(proxied.url, 'GET', 'other.example')).toBe(403);
  });
});

describe('assay serve', () => {
  it('listens on this machine only', () => {
    expect(server.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/$/);
  });

  it('lists a failure before a valid campaign and a valid run', async () => {
    const { text, type } = await get('/');
    expect(type).toBe('text/html; charset=utf-8');
    const order = ['140200-hostile/report.html', '140000-valid/report.html', 'certify-raft-quick-7/campaign.html'].map(
      (part) => text.indexOf(part),
    );
    expect(order[0]).toBeGreaterThan(0);
    expect(order[1]).toBeGreaterThan(order[0] ?? 0);
    expect(order[2]).toBeGreaterThan(order[1] ?? 0);
    expect(text).toContain('raft on sim: register under partition, kill, pause, clock');
    expect(text).not.toContain('href="latest/');
  });

  it('marks an unfinished run, and gives the reason why a broken one cannot be read', async () => {
    const { text } = await get('/');
    expect(text).toContain('Unfinished');
    expect(text).toContain('still running, or Assay was killed');
    expect(text).toMatch(/140300-broken<div class="checkfacts">[^<]*run\.json is not a run record/);
    expect(text).toMatch(/140400-stray<div class="checkfacts">the folder has neither run\.json nor campaign\.json/);
  });

  it('escapes markup in records', async () => {
    const { text } = await get('/');
    expect(text).toContain('&lt;script&gt;x');
    expect(text).not.toContain('<script>x');
  });

  it('serves the stored report, and makes one for a run whose harness was killed', async () => {
    expect((await get('/20261123T140200-hostile/report.html')).text).toBe('the report as it was written');
    const made = await get('/20261123T140100-killed/report.html');
    expect(made.status).toBe(200);
    expect(made.text).toContain('<span>Unfinished</span>');
  });

  it('serves a campaign’s runs at the same relative links as on disk', async () => {
    const page = await get('/20261123T140000-certify-raft-quick-7/campaign.html');
    expect(page.status).toBe(200);
    expect(page.text).toContain('href="../20261123T140000-raft-sim-register-42/report.html"');
  });

  it('adds a link to the list, and names a run in a command by the folder that it is in now', async () => {
    const id = '20261123T140000-valid';
    const commands = [`assay replay ci/${id}/schedule.json`, `assay debug &#39;a b/${id}&#39;`, 'assay replay bugs/a'];
    writeFileSync(join(store.path, id, 'certificate.html'), ['<time >', ...commands].join('\n'));
    expect((await get(`${id}/certificate.html`)).text.split('\n')).toEqual([
      `<a href="../" data-results="${store.path}">All results</a><time >`,
      `assay replay ${store.path}/${id}/schedule.json`,
      `assay debug ${store.path}/${id}`,
      'assay replay bugs/a',
    ]);
  });

  it('serves the stored bytes of record and history', async () => {
    for (const file of ['run.json', 'history.ndjson']) {
      const { status, text } = await get(`/20261123T140000-valid/${file}`);
      expect(status).toBe(200);
      expect(text).toBe(readFileSync(join(store.path, '20261123T140000-valid', file), 'utf8'));
    }
  });

  it('serves a compressed history as plain text, also to a client that cannot decompress it', async () => {
    const { folder } = writeSampleRun(join(root, 'packed', 'run'), { verdict: 'valid', seconds: 1 });
    const plain = join(folder, 'history.ndjson');
    const text = readFileSync(plain, 'utf8');
    (await compress(plain))();
    const packed = await serveResults({ store: new ResultsStore(join(root, 'packed')), port: 0 });
    const url = new URL('/run/history.ndjson', packed.url);
    try {
      for (const encoding of ['gzip', 'identity']) {
        const response = await fetch(url, { headers: { 'accept-encoding': encoding } });
        expect(response.headers.get('content-encoding')).toBe(encoding === 'gzip' ? 'gzip' : null);
        expect(await response.text()).toBe(text);
      }
    } finally {
      await packed.close();
    }
  });

  it.each([
    '/../secret.txt',
    '/..%2fsecret.txt',
    '/20261123T140000-valid/../../secret.txt',
    '/20261123T140000-valid/..%2f..%2fsecret.txt',
    '/20261123T140000-valid/%2e%2e/%2e%2e/secret.txt',
    '/%2e%2e/secret.txt',
    '/..%5csecret.txt',
    '/20261123T140400-stray/notes.txt',
    '/latest/run.json',
    '/%00/run.json',
    '/%/run.json',
    '//etc/passwd',
  ])('answers 404 at %s', async (path) => {
    const { status, text } = await rawGet(path);
    expect(status).toBe(404);
    expect(text).not.toContain('not for the browser');
    expect(text).not.toContain('neither run nor campaign');
  });

  it('answers only GET and HEAD', async () => {
    expect((await fetch(server.url, { method: 'POST' })).status).toBe(405);
    const head = await fetch(new URL('/20261123T140000-valid/run.json', server.url), { method: 'HEAD' });
    expect([head.status, await head.text()]).toEqual([200, '']);
  });

  it('explains that a port is taken, and names a way out', async () => {
    const other = createServer();
    const port = await new Promise<number>((resolve) =>
      other.listen(0, '127.0.0.1', () => resolve((other.address() as { port: number }).port)),
    );
    const error = await serveResults({ store, port }).catch((thrown: unknown) => thrown);
    other.close();
    expect(error).toBeInstanceOf(AssayError);
    expect(error).toMatchObject({ code: 'port-taken', wayOut: expect.stringContaining('--port') });
  });

  it('says how to start a run if there are no results yet', async () => {
    const empty = await serveResults({ store: new ResultsStore(join(root, 'nothing')), port: 0 });
    const text = await (await fetch(empty.url)).text();
    await empty.close();
    expect(text).toContain('npx --no assay run raft');
  });
});

describe.each(['hunt.json', 'exploration.json'])('a search with its %s', (file) => {
  const id = '20261123T160000-hunt';

  function writeHunt(finished: boolean): void {
    mkdirSync(join(store.path, id));
    onTestFinished(() => rmSync(join(store.path, id), { recursive: true, force: true }));
    const [options, story] = [runOptions({ system: 'raft', seed: 1 }), { runId: 'smallest', replay: '', events: [] }];
    const found = { rule: 'VoteOnce', checker: 'raft-safety', headline: '', runs: 1, firstRun: 1, afterMs: 1 };
    const failures = [{ ...found, smallest: { options, runId: 'smallest', replay: '' }, story }];
    const position = { systematic: { faults: 1, tried: 0, path: [] }, turns: 0, runsOfTurn: 0 };
    const state = { systemOptions: {}, operations: 1, faults: 1, reached: [], leads: [], position };
    const runs = { valid: 0, invalid: 1, unknown: 0 };
    const hunt = { format: 1, id, system: 'raft', seed: 1, startedAt: '2026-11-23', finished, wallMs: 1, failures };
    writeFileSync(join(store.path, id, file), JSON.stringify({ ...hunt, ...state, runs, verdict: 'invalid' }));
  }

  const remove = (headers: Record<string, string>, name = id) =>
    new Promise<number | undefined>((resolve, reject) => {
      request(`${server.url}${name}`, { method: 'DELETE', headers }, (response) =>
        resolve(response.resume().statusCode),
      )
        .on('error', reject)
        .end();
    });

  it('is listed with links to its violations', async () => {
    writeHunt(true);
    expect((await get('/')).text).toContain('<span>VoteOnce</span>');
    const { folder } = writeSampleRun(join(store.path, 'smallest'), { verdict: 'invalid', seconds: 1 });
    onTestFinished(() => rmSync(folder, { recursive: true }));
    expect((await get('/')).text).toContain('<a href="smallest/report.html#violation-VoteOnce">VoteOnce</a>');
  });

  it('is deleted by the list, and by no other page', async () => {
    writeHunt(true);
    const { origin } = new URL(server.url);
    for (const headers of [
      {},
      { origin: 'null' },
      { origin: 'http://127.0.0.1:1' },
      { origin: 'http://other.example', host: 'other.example' },
    ]) {
      expect(await remove(headers)).toBe(403);
    }
    for (const name of ['', '..%2Fresults', 'latest', `${id}/${file}`])
      expect(await remove({ origin }, name)).toBe(404);
    expect(store.names()).toContain(id);
    expect(await remove({ origin })).toBe(200);
    expect(store.names()).not.toContain(id);
  });

  it('is not deleted while it runs', async () => {
    writeHunt(false);
    expect(await remove({ origin: new URL(server.url).origin })).toBe(409);
    expect(store.names()).toContain(id);
  });
});
