import { createRequire, type Module } from 'node:module';
import { dirname, join } from 'node:path';
import type Docker from 'dockerode';

/**
 * Loads dockerode, at the first request to an engine. Its modules for SSH and for sessions of BuildKit are each a function
 * that Assay never calls, so they wait for their first call. They would take four times as long as the rest, in each
 * thread, and some versions of ssh2 abort a process in which several threads load it (apocas/docker-modem#186).
 */
export function loadDockerode(): typeof Docker {
  const main = createRequire(import.meta.url).resolve('dockerode');
  const load = createRequire(main);
  for (const file of [join(dirname(main), 'session.js'), join(dirname(load.resolve('docker-modem')), 'ssh.js')]) {
    const exports = (...args: unknown[]): unknown => {
      delete load.cache[file];
      return load(file)(...args);
    };
    load.cache[file] ??= { exports, loaded: true } as Module;
  }
  return load(main);
}
