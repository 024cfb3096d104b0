// Runs the worker's TypeScript source. The built package starts worker.js instead.
import { tsImport } from 'tsx/esm/api';

await tsImport('./worker.ts', import.meta.url);
