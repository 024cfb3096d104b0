/**
 * Lets Node import TypeScript without a build: `node --import assay/typescript --test test/transfers.test.ts`.
 */
import module from 'node:module';
import { syncHooks } from './hooks.js';

/** Exists from Node 22.15 and 23.5 on. Node 26 deprecates `module.register`, which older versions need. */
interface SyncHooks {
  registerHooks?(hooks: typeof syncHooks): void;
}

const { registerHooks } = module as SyncHooks;
if (registerHooks) registerHooks(syncHooks);
else module.register('./hooks.js', import.meta.url);
