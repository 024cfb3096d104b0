/**
 * Lets Node import TypeScript without a build: `node --import assay/typescript --test test/transfers.test.ts`.
 */
import module from 'node:module';
import { syncHooks } from './hooks.js';

/**
 * `module.registerHooks` exists from Node 22.15 and 23.5 on. Older versions need `module.register`, which Node 26
 * deprecates.
 */
interface SyncHooks {
  registerHooks?(hooks: typeof syncHooks): void;
}

const { registerHooks } = module as SyncHooks;
if (registerHooks) registerHooks(syncHooks);
else module.register('./hooks.js', import.meta.url);
