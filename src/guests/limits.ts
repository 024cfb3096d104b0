/**
 * Resource limits for every kind of guest. A guest that exhausts `cpuMs`, `calls` or `fuel` in one turn counts as
 * spinning.
 */
export interface Limits {
  readonly cpuMs: number;
  /** Calls that reach the machine. Each KiB that they move counts as one more. */
  readonly calls: number;
  /** A count of executed jumps and function calls, roughly. It applies only to WebAssembly. */
  readonly fuel: number;
  readonly memoryMiB: number;
}

export const TURN_LIMITS: Omit<Limits, 'memoryMiB'> = { cpuMs: 5000, calls: 250_000, fuel: 500_000_000 };

export function describeOutOfMemory({ memoryMiB }: Limits): string {
  return `outgrew its memory of ${memoryMiB} MiB`;
}

/** What a program needs and the simulator lacks. `what` continues "n1 …". */
export interface SimulatorLimitation {
  readonly what: string;
  readonly wayOut: string;
}
