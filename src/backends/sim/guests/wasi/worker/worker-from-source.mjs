// Runs the worker's TypeScript source. The built package starts worker.js instead.
// Unlike tsImport, this starts no further thread for each worker.
import { require } from 'tsx/cjs/api';

require('./worker.ts', import.meta.url);
