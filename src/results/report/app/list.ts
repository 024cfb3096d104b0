import { wireCopyButtons } from './dom.js';

/** Filters the list: shows the rows that contain every typed word. */
function wireFilter(input: HTMLInputElement): void {
  const count = document.getElementById('count');
  const apply = () => {
    const rows = allRows();
    const words = input.value.toLowerCase().split(/\s+/).filter(Boolean);
    let shown = 0;
    for (const row of rows) {
      const text = (row.textContent ?? '').toLowerCase();
      row.hidden = !words.every((word) => text.includes(word));
      if (!row.hidden) shown++;
    }
    if (count) count.textContent = shown === rows.length ? `${rows.length}` : `${shown} of ${rows.length}`;
  };
  input.addEventListener('input', apply);
  apply();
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
