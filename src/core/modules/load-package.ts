import { createRequire } from 'node:module';

/** Loads one of Assay's dependencies at its first use, so that commands without it start sooner. */
export function loadPackage<Exports>(name: string): Exports {
  return createRequire(import.meta.url)(name) as Exports;
}
