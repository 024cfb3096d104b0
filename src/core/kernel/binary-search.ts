/**
 * Binary search: the first index at which the condition is true, or the length if there is none. Once true, the
 * condition must hold for all later items.
 */
export function firstIndexWhere<T>(items: ArrayLike<T>, isSo: (item: T) => boolean): number {
  let low = 0;
  for (let high = items.length; low < high; ) {
    const middle = (low + high) >> 1;
    if (isSo(items[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
