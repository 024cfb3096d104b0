import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { defineSystem, httpClient, outcomes } from 'assay/plugin';
import { execaSync } from 'execa';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { findInPath } from '../../../src/backends/process/command.js';
import type { System } from '../../../src/core/contracts/system.js';
import { findCertificates } from '../../../src/guests/hosting/certificates.js';
import { dateForCertificates } from '../../../src/guests/hosting/start-date.js';
import { loadCatalogue } from '../../../src/run/catalogue/catalogue.js';
import { performTrial } from '../../../src/run/execution/trial.js';
import { runOptions } from '../../../src/run/plan/defaults.js';
import { lacksSupervisor } from '../../support/native.js';
import { temporaryFolder } from '../../support/program.js';
import { lack } from '../../support/requirements.js';

const DAY_MS = 86_400_000;
const cannotSupervise = await lacksSupervisor();

function issue() {
  const folder = temporaryFolder();
  const file = join(folder, 'cert.pem');
  execaSync(
    'openssl',
    [...'req -x509 -newkey ed25519 -nodes -subj /CN=n1 -days 30 -keyout key -out'.split(' '), file],
    { cwd: folder },
  );
  const pem = readFileSync(file, 'utf8');
  const { raw, validFrom, validTo } = new X509Certificate(pem);
  return { folder, file, pem, raw, validity: { fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) } };
}

/** Runs a server that starts only while the certificate is valid. */
async function runServer(
  { folder, validity }: ReturnType<typeof issue>,
  node: { command: string[]; startDate?: string },
) {
  const program = join(folder, 'server.cjs');
  const lines = [
    `if (Date.now() < ${validity.fromMs} || Date.now() > ${validity.untilMs}) {`,
    "  console.error('certificate is not yet valid');",
    '  process.exit(1);',
    '}',
    "require('node:http').createServer((_, answer) => answer.end('null')).listen(8080);",
  ];
  writeFileSync(program, lines.join('\n'));
  return await runNode({ program, ...node });
}

/** The record of a short run, and the bodies of the node's answers. */
async function runNode(node: { program: string; command: string[]; startDate?: string }) {
  const answers = new Set<unknown>();
  const outcome = (_: number, body: unknown) => {
    answers.add(body);
    return outcomes.ok(null);
  };
  const system = defineSystem({
    name: 'dated',
    offers: ['read', 'write'],
    node: { clientPort: 8080, ...node },
    client: (context) => httpClient(context, { request: () => ({ path: '/' }), outcome }),
  }) as System;
  const catalogue = { ...(await loadCatalogue(undefined)), systems: new Map([['dated', system]]) };
  const options = runOptions({ system: 'dated', nodes: 1, nemeses: [], timeLimitMs: 500, rate: 20, seed: 1 });
  const record = await performTrial(options, { catalogue, signal: new AbortController().signal });
  return { ...record, answers: [...answers] };
}

function skipYear(): void {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 365 * DAY_MS });
  onTestFinished(() => void vi.useRealTimers());
}

describe.skipIf(lack('openssl', findInPath('openssl') ? undefined : 'there is no command `openssl`'))(
  'a certificate of today',
  () => {
    it('is valid in the simulator, which starts at the same date a year later', async () => {
      const issued = issue();
      const today = await runServer(issued, { command: ['server', `--cert=${issued.file}`] });
      expect(today.counts.ok).toBeGreaterThan(0);
      expect(today.facts.startDate).toBe(new Date(issued.validity.fromMs + DAY_MS).toISOString());
      skipYear();
      const later = await runServer(issued, { command: ['server', `--cert=${issued.file}`] });
      expect([later.facts.startDate, later.counts]).toEqual([today.facts.startDate, today.counts]);
    });

    it.skipIf(cannotSupervise)('passes a TLS handshake, which repeats to the byte a year later', async () => {
      const { folder, file } = issue();
      const command = ['node', resolve('test/guests/native/handshake.cjs'), file, join(folder, 'key')];
      const node = { program: process.execPath, command };
      const today = await runNode(node);
      expect(today.answers).toEqual([expect.stringMatching(/^TLSv1.3 [\da-f]{64,}$/)]);
      skipYear();
      expect((await runNode(node)).answers).toEqual(today.answers);
      expect((await runNode({ ...node, startDate: '2025-01-01' })).answers).toEqual(['CERT_NOT_YET_VALID']);
    });

    it('needs `startDate` if nothing names it, and the error says so', async () => {
      const issued = issue();
      expect(await runServer(issued, { command: ['server'] })).toMatchObject({
        verdict: 'unknown',
        error: { wayOut: expect.stringMatching(/starts on 2025-01-01.*`startDate`/) },
      });
      const startDate = new Date(Date.now() + DAY_MS).toISOString().slice(0, 10);
      expect((await runServer(issued, { command: ['server'], startDate })).counts.ok).toBeGreaterThan(0);
    });

    it('is found wherever people put it, but not in a list of public authorities', () => {
      const { folder, pem, raw, validity } = issue();
      const written = (name: string, content: string | Buffer): string => {
        writeFileSync(join(folder, name), content);
        return join(folder, name);
      };
      const texts = [
        pem.replaceAll('\n', '\r\n'),
        JSON.stringify({ pem }),
        `-certs ${folder}`,
        written('my store', Buffer.concat([Buffer.from('X.509'), raw, Buffer.from('checksum')])),
        written('server.yaml', 'tls:\n  cert: "cert.pem"\n'),
      ];
      expect(texts.map((text) => findCertificates(text, String))).toEqual(texts.map(() => [validity]));
      expect(findCertificates(pem.repeat(100), String)).toEqual([]);
    });
  },
);

it.each([
  ['no certificate', [], '2025-01-01T00'],
  ['a backdated one', ['2020/2040'], '2025-01-01T00'],
  ['an old authority and a new certificate', ['2020/2040', '2027/2028'], '2027-01-02T00'],
  ['an outdated one and its successor', ['2024/2026', '2027/2028'], '2027-01-02T00'],
  ['one for a single day', ['2027/2027-01-02'], '2027-01-01T12'],
])('the start date suits %s', (_, spans, date) => {
  const certificates = spans
    .map((span) => span.split('/').map(Date.parse))
    .map(([fromMs = 0, untilMs = 0]) => ({ fromMs, untilMs }));
  expect(new Date(dateForCertificates(certificates)).toISOString()).toContain(date);
});
