import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readText } from '../../../../src/core/reading/read-text.js';
import { temporaryFolder } from '../../../support/program.js';

const TEXT = '{"type": "wähle"}\r\n';

it.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16, little-endian', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['UTF-16, big-endian', Buffer.from(`\uFEFF${TEXT}`, 'utf16le').swap16()],
])('a file that an option names may be %s', (_, bytes) => {
  const path = join(temporaryFolder(), 'mapping.json');
  writeFileSync(path, bytes);
  expect(readText(path)).toBe(TEXT);
});
