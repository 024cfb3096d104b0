/** The number of entries below the limit, in an ascending array. The first `least` are taken to be below it. */
export function countBelow(numbers: ArrayLike<number>, limit: number, least = 0): number {
  let low = least;
  for (let high = numbers.length; low < high; ) {
    const middle = (low + high) >> 1;
    if ((numbers[middle] as number) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
