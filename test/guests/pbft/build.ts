import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { applyPatch } from '../../../src/consensus/patches/apply.js';
import { getOrAdd } from '../../../src/core/kernel/maps.js';
import { cacheFolder } from '../../../src/core/modules/cache-folder.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const SOURCES = ['src/consensus', 'src/core', 'test/guests/pbft'];

const built = new Map<string, string>();

/** The path of `server.ts` as one script, with this patch applied to its sources. A thread builds each once. */
export function serverWith(patch = ''): string {
  return getOrAdd(built, patch, () => build(patch));
}

function build(patch: string): string {
  const draft = mkdtempSync(join(cacheFolder(), 'draft-'));
  try {
    for (const folder of SOURCES) cpSync(join(ROOT, folder), join(draft, folder), { recursive: true });
    const patched = patch ? applyPatch(patch, (file) => readFileSync(join(ROOT, file), 'utf8')) : [];
    // A patch of the client changes no source of the server.
    for (const [file, text] of patched) if (existsSync(join(draft, file))) writeFileSync(join(draft, file), text);
    const outfile = join(draft, 'server.cjs');
    buildSync({
      absWorkingDir: draft,
      nodePaths: [join(ROOT, 'node_modules')],
      entryPoints: ['test/guests/pbft/server.ts'],
      inject: ['src/consensus/patches/effects.ts'],
      outfile,
      bundle: true,
      platform: 'node',
      // The sandbox compiles CommonJS once for all processes of a worker.
      format: 'cjs',
      // This drops the comments, which name the folder of the checkout.
      minifyWhitespace: true,
      logLevel: 'error',
    });
    const hash = createHash('sha256').update(readFileSync(outfile)).digest('hex').slice(0, 16);
    const server = join(cacheFolder(), 'test-guests', hash, 'server.cjs');
    mkdirSync(join(server, '..'), { recursive: true });
    if (!existsSync(server)) renameSync(outfile, server);
    return server;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
