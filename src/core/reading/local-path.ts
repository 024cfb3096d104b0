import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The absolute path of a file URL, or of a path from the current folder. */
export function localPath(place: string | URL): string {
  return place instanceof URL || place.startsWith('file:') ? fileURLToPath(place) : resolve(place);
}
