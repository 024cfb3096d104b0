export interface Bounds {
  readonly from: number;
  readonly to: number;
}

/** Clamps the value to the bounds. */
export function clamp({ from, to }: Bounds, value: number): number {
  return Math.min(to, Math.max(from, value));
}
