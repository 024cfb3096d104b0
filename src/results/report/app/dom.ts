type Attributes = Readonly<Record<string, string>>;

/** An element with attributes and children. Strings become text, never markup. */
export function element<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Attributes = {},
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Name] {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  made.append(...children);
  return made;
}

export function button(text: string, label: string, onClick: () => void): HTMLButtonElement {
  const made = element('button', { type: 'button', title: label, 'aria-label': label }, text);
  made.addEventListener('click', onClick);
  return made;
}

/** Makes every `[data-copy]` button copy that text, and confirm it. */
export function wireCopyButtons(): void {
  document.addEventListener('click', async ({ target }) => {
    if (!(target instanceof HTMLElement) || target.dataset.copy === undefined) return;
    target.dataset.text ??= target.textContent ?? '';
    target.textContent = (await copy(target.dataset.copy)) ? 'Copied' : 'Copy failed';
    target.focus();
    setTimeout(() => {
      target.textContent = target.dataset.text ?? '';
    }, 1600);
  });
}

async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Fall back to copying from a selected text area. Some browsers deny the clipboard API to files opened from disk.
    const area = element('textarea', { style: 'position:fixed;opacity:0' });
    area.value = text;
    document.body.append(area);
    area.select();
    const copied = document.execCommand('copy');
    area.remove();
    return copied;
  }
}

/** A command with a button that copies it. */
export function commandBox(command: string, label: string): HTMLElement {
  return element(
    'div',
    { class: 'replay' },
    element(
      'code',
      { tabindex: '0', role: 'group', 'aria-label': label },
      // Keep a flag and its value on one line.
      ...command
        .split(/(--\w+ \S+$)/)
        .map((part, at) => (at === 1 ? element('span', { class: 'nowrap' }, part) : part)),
    ),
    element('button', { type: 'button', 'data-copy': command, 'aria-live': 'polite' }, 'Copy'),
  );
}

/** Scrolls a pane just enough to show a part of its content. Unlike `scrollIntoView`, it never scrolls the page. */
export function scrollToShow(pane: HTMLElement, top: number, height: number): void {
  pane.scrollTop = Math.min(top, Math.max(pane.scrollTop, top + height - pane.clientHeight));
}
