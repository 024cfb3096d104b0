import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { deriveOverlay } from '../../../../src/guests/go/overlay.js';
import { temporaryFolder } from '../../../support/program.js';

describe('the overlay', () => {
  it('names the function that a version of Go lacks', () => {
    const root = temporaryFolder();
    mkdirSync(join(root, 'src/net'), { recursive: true });
    writeFileSync(join(root, 'src/net/a.go'), 'package net\n\nfunc socket() {}\n');
    expect(() => deriveOverlay({ root, version: 'go1.99', minor: 99 }, ['net/a.go'])).toThrow(
      'to go1.99: its package net has no `func (ln *TCPListener) accept`',
    );
  });
});
