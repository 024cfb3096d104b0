// Starts the worker program from its TypeScript source, in a checkout. The built package starts run-worker.js instead.
import { register } from 'tsx/esm/api';

// For the whole thread, because the program also loads plugins, which are TypeScript, too.
register();
export default (await import('./run-worker.ts')).default;
