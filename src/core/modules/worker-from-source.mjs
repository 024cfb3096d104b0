// Runs a thread's program from its TypeScript source, in a checkout. The built package starts its JavaScript instead.
import { pathToFileURL } from 'node:url';

const [program, loader] = process.argv.slice(2);

async function load() {
  if (loader === 'require') return (await import('./require-source.mjs')).requireSource(program);
  // For the whole thread, because a program may load plugins, which are TypeScript, too. This costs a further thread.
  (await import('tsx/esm/api')).register();
  return import(pathToFileURL(program).href);
}

/** What a pool of threads calls for each job. */
export default (await load()).default;
