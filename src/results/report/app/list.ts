import { matchRows, parseQuery, plainName, type Searchable } from '../list-filter.js';
import { wireCopyButtons } from './dom.js';

/** Filters the list, and folds the runs of each campaign while there is no filter. The URL keeps the filter. */
function wireFilter(input: HTMLInputElement): void {
  const count = document.getElementById('count') as HTMLElement;
  const others = document.getElementById('others') as HTMLButtonElement;
  const chips = [...document.querySelectorAll<HTMLButtonElement>('[data-only]')];
  const searchables = new Map(allRows().map((row) => [row, searchableOf(row)]));
  let showsHarmless = false;

  const apply = (): void => {
    const rows = [...searchables].filter(([row]) => row.isConnected);
    const matches = matchRows(
      rows.map(([, searchable]) => searchable),
      input.value,
    );
    const harmless = matches.filter((match) => match === 'harmless').length;
    const hasDirect = matches.includes('direct');
    const isShown = (at: number) =>
      matches[at] === 'direct' || (matches[at] === 'harmless' && (showsHarmless || !hasDirect));
    const found = new Set(rows.filter((_, at) => isShown(at)).map(([row]) => row));
    for (const group of document.querySelectorAll<HTMLElement>('.rows tbody'))
      showGroup(group, found, input.value.trim() !== '');
    // The bugs would push the rows that were found off the screen.
    document.getElementById('unfiltered')?.toggleAttribute('hidden', input.value.trim() !== '');
    count.textContent = found.size === rows.length ? `${rows.length}` : `${found.size} of ${rows.length}`;
    others.hidden = harmless === 0;
    others.disabled = !hasDirect;
    others.textContent = hasDirect
      ? `${showsHarmless ? 'Hide' : 'Also show'} ${harmless} where it held or did not count`
      : 'It held, or did not count as a violation, in all of these';
    const { verdicts } = parseQuery(input.value);
    for (const chip of chips) {
      const only = chip.dataset.only ?? '';
      chip.setAttribute('aria-pressed', String(only === '' ? verdicts.length === 0 : verdicts.includes(only)));
      (chip.lastElementChild as HTMLElement).textContent = String(
        rows.filter(([, { verdict }]) => only === '' || verdict === only).length,
      );
    }
  };
  const search = (query: string): void => {
    input.value = query;
    input.dispatchEvent(new Event('input'));
  };

  input.addEventListener('input', () => {
    showsHarmless = false;
    apply();
    history.replaceState(null, '', input.value === '' ? location.pathname : `#q=${encodeURIComponent(input.value)}`);
  });
  others.addEventListener('click', () => {
    showsHarmless = !showsHarmless;
    apply();
  });
  for (const chip of chips)
    chip.addEventListener('click', () =>
      search([chip.dataset.only, ...parseQuery(input.value).words].join(' ').trim()),
    );
  for (const fold of document.querySelectorAll('[data-fold]')) {
    fold.addEventListener('click', () => {
      fold.setAttribute('aria-expanded', String(fold.getAttribute('aria-expanded') !== 'true'));
      apply();
    });
  }
  const queryOfUrl = () => new URLSearchParams(location.hash.slice(1)).get('q');
  addEventListener('hashchange', () => search(queryOfUrl() ?? input.value));
  input.value = queryOfUrl() ?? input.value;
  apply();
}

function searchableOf(row: HTMLElement): Searchable {
  const { verdict = '', names = '', harmless = '' } = row.dataset;
  const cells = [...row.children].map((cell) => cell.textContent).join('\n');
  return { verdict, text: plainName(`${cells}|${names}|`), harmless: plainName(harmless) };
}

/** A campaign stays above the runs that were found. */
function showGroup(group: HTMLElement, found: ReadonlySet<HTMLElement>, isFiltered: boolean): void {
  const rows = [...group.querySelectorAll<HTMLElement>('[data-row]')];
  const fold = group.querySelector<HTMLElement>('[data-fold]');
  const isFolded = !isFiltered && fold?.getAttribute('aria-expanded') === 'false';
  for (const row of rows) {
    if (row.classList.contains('part')) row.hidden = !found.has(row) || (isFolded && row.classList.contains('extra'));
  }
  group.hidden = !rows.some((row) => found.has(row));
  if (fold) fold.hidden = isFiltered;
}

function allRows(): HTMLElement[] {
  return [...document.querySelectorAll<HTMLElement>('[data-row]')];
}

/** Asks the server to delete a result, and removes the deleted rows. If the server refuses, shows the reason. */
async function deleteResult(id: string): Promise<void> {
  // Override the page's referrer policy. Under that policy, some browsers omit the origin, which the server checks.
  const response = await fetch(encodeURIComponent(id), { method: 'DELETE', referrerPolicy: 'same-origin' }).catch(
    () => undefined,
  );
  if (!response?.ok) {
    alert(`Not deleted: ${(await response?.text()) ?? 'the server does not answer. Start `assay serve` again.'}`);
    return;
  }
  const { deleted } = (await response.json()) as { deleted: string[] };
  for (const row of allRows()) if (deleted.includes(row.dataset.row ?? '')) row.remove();
}

wireCopyButtons();
const input = document.querySelector<HTMLInputElement>('input[type="search"]');
if (input) wireFilter(input);
for (const button of document.querySelectorAll<HTMLButtonElement>('[data-delete]')) {
  button.addEventListener('click', async () => {
    if (!confirm(`${button.getAttribute('aria-label')}? This cannot be undone.`)) return;
    await deleteResult(button.dataset.delete ?? '');
    input?.dispatchEvent(new Event('input'));
  });
}
