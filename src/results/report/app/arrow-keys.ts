/**
 * Makes a list of buttons a single tab stop. Up, Down, Home and End focus another button and press it.
 *
 * @param onEdge called first if Up or Down would leave the list, so that the list can add more buttons
 */
export function wireArrowKeys(list: HTMLElement, onEdge?: () => void): void {
  const targetOf = (key: string): HTMLElement | undefined => {
    const buttons = [...list.querySelectorAll('button')];
    const at = buttons.indexOf(document.activeElement as HTMLButtonElement);
    return buttons[{ ArrowUp: at - 1, ArrowDown: at + 1, Home: 0, End: buttons.length - 1 }[key] ?? -1];
  };
  list.addEventListener('keydown', (event) => {
    if (!['ArrowUp', 'ArrowDown', 'Home', 'End'].includes(event.key)) return;
    event.preventDefault();
    if (!targetOf(event.key)) onEdge?.();
    const target = targetOf(event.key);
    target?.focus();
    target?.click();
  });
}

/** Makes Tab enter the list at this button. */
export function setTabStop(list: HTMLElement, button: HTMLElement | null | undefined): void {
  if (!button) return;
  list.querySelector('[tabindex="0"]')?.setAttribute('tabindex', '-1');
  button.tabIndex = 0;
}
