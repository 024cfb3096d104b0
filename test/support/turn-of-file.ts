import { resolve } from 'node:path';
import { expect, inject } from 'vitest';
import { beginFile } from './turns.js';

// Vitest runs this before it loads each test file.
beginFile({ hasChanged: inject('changedTests').includes(resolve(expect.getState().testPath ?? '')) });
