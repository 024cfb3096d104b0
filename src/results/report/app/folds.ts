/** Expands a collapsed section when a link such as `#checks` leads to it, and all of them while the page is printed. */
export function wireFolds(): void {
  const openTarget = () => {
    const target = document.getElementById(location.hash.slice(1));
    const fold = target?.querySelector<HTMLDetailsElement>(':scope > .fold') ?? target?.closest('details');
    if (!fold) return;
    fold.open = true;
    target?.scrollIntoView({ behavior: 'instant' });
  };
  openTarget();
  addEventListener('hashchange', openTarget);
  addEventListener('beforeprint', () => {
    for (const fold of document.querySelectorAll<HTMLDetailsElement>('.fold:not([open]), .proof:not([open])')) {
      fold.open = true;
      addEventListener('afterprint', () => fold.removeAttribute('open'), { once: true });
    }
  });
}
