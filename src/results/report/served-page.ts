// What `assay serve` adds to a stored page. The file itself knows neither the list nor the folder that it lies in.
import { join, relative } from 'node:path';
import { shellQuote } from '../../core/kernel/quote.js';
import type { ResultsStore } from '../store/results.js';
import { html } from './page/markup.js';

/** A command with a path, as a page has it: escaped, and perhaps in the shell's quotes. */
const COMMAND = /(?<=assay (?:replay|debug) )(?:&#39;([^<>"&]+)&#39;|([^\s<>"&`]+))/g;

/** Adds a link to the list, and makes the page's commands name the runs where they are now. */
export function asServed(page: string, store: ResultsStore): string {
  const near = relative('', store.path);
  const folder = near.startsWith('..') ? store.path : near || '.';
  const ids = new Set(store.names());
  return page
    .replace('<time ', (tag) => `${html`<a href="../" data-results="${folder}">All results</a>`.text}${tag}`)
    .replace(COMMAND, (written, quoted?: string, plain?: string) => {
      const parts = (quoted ?? plain ?? '').split(/[/\\]/);
      const at = parts.findLastIndex((part) => ids.has(part));
      return at < 0 ? written : html`${shellQuote(join(folder, ...parts.slice(at)))}`.text;
    });
}
