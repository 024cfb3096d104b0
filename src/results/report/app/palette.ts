import type { ColourName } from '../page/colours.js';

/** The page's current colours: those for light or dark screens, or for print. */
export class Palette {
  private readonly style = getComputedStyle(document.documentElement);
  private readonly known = new Map<ColourName, string>();

  color(name: ColourName): string {
    let color = this.known.get(name);
    if (color === undefined) {
      color = this.style.getPropertyValue(`--${name}`).trim();
      this.known.set(name, color);
    }
    return color;
  }
}

const NODE_LINES = ['node-1', 'node-2', 'node-3', 'node-4', 'node-5', 'node-6', 'node-7'] as const;

/** The colour of a node's line. The colours repeat after seven nodes. */
export function nodeColour(index: number): ColourName {
  return NODE_LINES[index % NODE_LINES.length] ?? 'node-1';
}
