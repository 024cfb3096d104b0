import { mkdtempSync, openSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SupervisorPipes } from '../../../../src/guests/linux/wire/wire.js';

it('large files go to the supervisor one by one, and small ones together', () => {
  const folder = mkdtempSync(join(tmpdir(), 'assay-wire-'));
  const sent = join(folder, 'sent');
  const wire = new SupervisorPipes(openSync(sent, 'w'), openSync(sent, 'r'));
  onTestFinished(() => {
    wire.close();
    rmSync(folder, { recursive: true });
  });
  wire.send('putFile', { path: '/small', content: new Uint8Array(100) });
  expect(statSync(sent).size).toBe(0);
  wire.send('putFile', { path: '/large', content: new Uint8Array(2 ** 24) });
  expect(statSync(sent).size).toBeGreaterThan(2 ** 24);
});
