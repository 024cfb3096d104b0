import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { recordedFile } from '../../src/core/reading/recorded-file.js';

/** The text of a file that a run recorded, compressed or not. */
export function readRecorded(path: string): string {
  const file = recordedFile(path);
  const bytes = readFileSync(file);
  return (file === path ? bytes : gunzipSync(bytes)).toString('utf8');
}
