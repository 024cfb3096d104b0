// How the real machine differs from others in ways that a program can see.
import { readFileSync } from 'node:fs';
import { release } from 'node:os';

const USUAL_PAGE_KIB = 4;

let knownPageKib: number | undefined;

/** The size of this machine's pages: 4, 16 or 64. */
export function pageKib(): number {
  knownPageKib ??= Number(
    /^MMUPageSize:\s*(\d+)/m.exec(readFileSync('/proc/self/smaps', 'utf8'))?.[1] ?? USUAL_PAGE_KIB,
  );
  return knownPageKib;
}

/** Where a program can still read the real time from the processor's counter, as a clause. Undefined if nowhere. */
export function realTimeCounterCaveat(
  processor: string = process.arch,
  kernel: string = release(),
): string | undefined {
  const [major = 0, minor = 0] = kernel.split('.').map((part) => Number.parseInt(part, 10));
  if (processor !== 'arm64' || major > 6 || (major === 6 && minor >= 12)) return undefined;
  return 'before Linux 6.12, JIT-compiled code can read the real time from the counter CNTVCT_EL0';
}

/** The facts of a run that are unusual about this machine. */
export function hostFacts(): Record<string, string> {
  const limit = realTimeCounterCaveat();
  return {
    ...(pageKib() !== USUAL_PAGE_KIB && { pageSize: `${pageKib()} KiB` }),
    ...(limit !== undefined && { replayLimit: limit }),
  };
}
