import { type Stats, statSync } from 'node:fs';

/** Undefined if the path cannot be examined, for any reason. `throwIfNoEntry` covers only a missing one. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}
