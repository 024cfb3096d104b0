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

/** The memory is the simulator's choice, so a correct program may need more. */
export function describeOutOfMemory({ memoryMiB }: Pick<Limits, 'memoryMiB'>): SimulatorLimitation {
  return {
    what: `outgrew its memory of ${memoryMiB} MiB`,
    wayOut: 'Look for a leak. If it needs that much, run it as a Linux program, whose limit is ASSAY_NODE_MEMORY.',
  };
}

/** What a program needs and the simulator lacks. `what` continues "n1 …". */
export interface SimulatorLimitation {
  readonly what: string;
  readonly wayOut: string;
}
