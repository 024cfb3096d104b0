import { readFileSync } from 'node:fs';
import type { z } from 'zod';
import { tryOrUndefined } from '../../core/kernel/thrown.js';
import type { RunFolder } from './results.js';
import { UNUSUAL_FILE, unusualFileSchema } from './unusual.js';

/** Undefined unless a campaign has compared the run, and the file is readable. */
export function readUnusual(folder: RunFolder): z.infer<typeof unusualFileSchema> | undefined {
  return tryOrUndefined(() => unusualFileSchema.parse(JSON.parse(readFileSync(folder.file(UNUSUAL_FILE), 'utf8'))));
}
