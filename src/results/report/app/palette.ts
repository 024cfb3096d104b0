import { getOrAdd } from '../../../core/kernel/maps.js';
import type { ColourName } from '../page/colours.js';

/** The page's current colours: those for light or dark screens, or for print. */
export class Palette {
  private readonly style = getComputedStyle(document.documentElement);
  private readonly known = new Map<ColourName, string>();

  color(name: ColourName): string {
    return getOrAdd(this.known, name, () => this.style.getPropertyValue(`--${name}`).trim());
  }
}

const NODE_LINES = ['node-1', 'node-2', 'node-3', 'node-4', 'node-5', 'node-6', 'node-7'] as const;

/** The colour of a node's line. The colours repeat after seven nodes. */
export function nodeColour(index: number): ColourName {
  return NODE_LINES[index % NODE_LINES.length] ?? 'node-1';
}
