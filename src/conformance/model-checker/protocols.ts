import { readdirSync } from 'node:fs';
import type { Protocol } from '../../../spec/protocol.js';

const SPECIFICATIONS = new URL('../../../spec/', import.meta.url);

/** Protocols with a specification, by name: each is the default export of `spec/NAME/protocol.ts`. */
export const PROTOCOLS: ReadonlyMap<string, Protocol> = await findProtocols();

async function findProtocols(): Promise<Map<string, Protocol>> {
  const protocols = new Map<string, Protocol>();
  const folders = readdirSync(SPECIFICATIONS, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  for (const { name } of folders.sort((a, b) => a.name.localeCompare(b.name))) {
    const folder = new URL(`${name}/`, SPECIFICATIONS);
    // The file is TypeScript in a checkout, and JavaScript in the built package.
    const file = readdirSync(folder).find((each) => each === 'protocol.ts' || each === 'protocol.js');
    if (file === undefined) continue;
    const module: { readonly default: Protocol } = await import(new URL(file, folder).href);
    protocols.set(name, module.default);
  }
  return protocols;
}
