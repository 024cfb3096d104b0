/**
 * Resource limits for every kind of guest. A guest that exhausts `cpuMs`, `calls` or `fuel` in one turn counts as
 * spinning.
 */
export interface Limits {
  readonly cpuMs: number;
  /** Calls that reach the machine. Each KiB that they move counts as one more. */
  readonly calls: number;
  /** Roughly, jumps and calls of functions. Only WebAssembly's are counted. */
  readonly fuel: number;
  readonly memoryMiB: number;
}

export const TURN_LIMITS: Omit<Limits, 'memoryMiB'> = { cpuMs: 5000, calls: 250_000, fuel: 500_000_000 };

export function outgrew({ memoryMiB }: Limits): string {
  return `outgrew its memory of ${memoryMiB} MiB`;
}
