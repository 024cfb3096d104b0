/** Expands the folds around the target of a link such as `#checks`, and all sections while the page is printed. */
export function wireFolds(): void {
  const openTarget = () => {
    const target = document.getElementById(location.hash.slice(1));
    let fold = target?.querySelector<HTMLDetailsElement>(':scope > .fold') ?? target?.closest('details');
    for (; fold; fold = fold.parentElement?.closest('details')) fold.open = true;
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
