// Starts the worker program from its TypeScript source, in a checkout. The built package starts worker.js instead.
import { tsImport } from 'tsx/esm/api';

await tsImport('./worker.ts', import.meta.url);
