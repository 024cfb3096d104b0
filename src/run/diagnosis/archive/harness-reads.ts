import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type HostFileUse, isInHostQuery } from '../../../guests/archive/host.js';

const USES: Readonly<Record<string, HostFileUse>> = {
  readFile: 'read',
  open: 'read',
  readdir: 'listed',
  stat: 'seen',
  lstat: 'seen',
  exists: 'seen',
  access: 'seen',
  readlink: 'seen',
};

/**
 * Reports each file that this thread uses through `node:fs` from now on. An adapter may read any file, and Node has no
 * other way to learn which. It cannot be undone, so it needs a thread of its own.
 */
export function watchReads(onUse: (path: string, use: HostFileUse) => void): void {
  const watch = (owner: object, name: string, use: HostFileUse): void => {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== 'function') return;
    const watched = new Proxy(original, {
      apply(target, self, args) {
        const path: unknown = args[0] instanceof URL ? fileURLToPath(args[0]) : args[0];
        const isWritten = name.startsWith('open') && typeof args[1] === 'string' && !args[1].startsWith('r');
        if (typeof path === 'string' && !isWritten && !isInHostQuery()) onUse(resolve(path), use);
        return Reflect.apply(target, self, args);
      },
    });
    Reflect.set(owner, name, watched);
  };
  for (const [name, use] of Object.entries(USES)) {
    watch(fs, name, use);
    watch(fs, `${name}Sync`, use);
    watch(fs.promises, name, use);
  }
  syncBuiltinESMExports();
}
