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
  for (const each of document.querySelectorAll<HTMLButtonElement>('button[data-copy]')) {
    each.addEventListener('click', async () => {
      const before = each.textContent;
      each.textContent = (await copy(each.dataset.copy ?? '')) ? 'Copied' : 'Copy failed';
      setTimeout(() => {
        each.textContent = before;
      }, 1600);
    });
  }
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
