import type { Span } from '../run-view/anomaly-span.js';
import { NO_FILTER, type OperationFilter } from './operation-filter.js';

/** The timeline state that is kept in the page's URL, so that a copied URL opens the same view. */
export interface UrlState {
  readonly span?: Span | undefined;
  readonly filter: OperationFilter;
  /** The selected operation. */
  readonly operation?: { readonly process: number; readonly invokeUs: number } | undefined;
  /** The key of the selected item of the event list. */
  readonly item?: string | undefined;
  /** The moment of any other selection. */
  readonly atUs?: number | undefined;
}

const FILTERS = Object.keys(NO_FILTER) as (keyof OperationFilter)[];

/** "#t=1.000000-1.250000&key=k2&op=3@1007022" */
export function fragmentOf({ span, filter, operation, item, atUs }: UrlState): string {
  const parts = new URLSearchParams();
  if (span) parts.set('t', `${(span.fromUs / 1e6).toFixed(6)}-${(span.toUs / 1e6).toFixed(6)}`);
  for (const name of FILTERS) if (filter[name] !== '') parts.set(name, filter[name]);
  if (item) parts.set('item', item);
  else if (operation) parts.set('op', `${operation.process}@${operation.invokeUs}`);
  else if (atUs !== undefined) parts.set('at', (atUs / 1e6).toFixed(6));
  return `#${parts}`;
}

/**
 * Parses a URL fragment, ignoring parts that it does not understand. Undefined if the fragment is not about the
 * timeline, such as `#anomaly`.
 */
export function parseFragment(fragment: string): UrlState | undefined {
  if (!fragment.includes('=')) return undefined;
  const parts = new URLSearchParams(fragment.slice(1));
  const [from, to] =
    /^(\d+(?:\.\d+)?)-(\d+(?:\.\d+)?)$/
      .exec(parts.get('t') ?? '')
      ?.slice(1)
      .map(Number) ?? [];
  const [process, invokeUs] =
    /^(\d+)@(\d+)$/
      .exec(parts.get('op') ?? '')
      ?.slice(1)
      .map(Number) ?? [];
  const at = Number.parseFloat(parts.get('at') ?? '');
  return {
    item: parts.get('item') ?? undefined,
    atUs: at >= 0 ? Math.round(at * 1e6) : undefined,
    span:
      from !== undefined && to !== undefined && from < to
        ? { fromUs: Math.round(from * 1e6), toUs: Math.round(to * 1e6) }
        : undefined,
    filter: Object.fromEntries(FILTERS.map((name) => [name, parts.get(name) ?? ''])) as unknown as OperationFilter,
    operation: process === undefined || invokeUs === undefined ? undefined : { process, invokeUs },
  };
}
