/** What a guest may use. All but the memory is for one turn. */
export interface Limits {
  /** CPU time of its thread. */
  readonly cpuMs: number;
  /** Calls that reach the machine. Each KiB that they move counts as one more, and so do 20 readings of a clock. */
  readonly calls: number;
  /** For its heap, and again for its buffers. */
  readonly memoryMiB: number;
}

export const LIMITS: Limits = { cpuMs: 5000, calls: 250_000, memoryMiB: 256 };

export const SPINS = 'spins without waiting for input or a timer';

export function outgrew({ memoryMiB }: Limits): string {
  return `outgrew its memory of ${memoryMiB} MiB`;
}
