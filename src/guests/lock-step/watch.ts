import { readdirSync, readFileSync } from 'node:fs';
import type { TurnEndReason } from '../guest.js';
import { describeOutOfMemory, TURN_LIMITS } from '../limits.js';

/**
 * The limits of one step, apart from its CPU time. Elapsed time is not limited, because a busy machine can delay any
 * process. Instead, CPU time detects a loop, and `sleepMs` of all threads sleeping detects that no answer will come.
 * `waitMs` is the fallback on systems that report neither.
 */
const MOST = {
  sleepMs: 10_000,
  waitMs: 20_000,
  memoryMiB: 2048,
  outputBytes: 64 * 2 ** 20,
} as const;

const LOOK_MS = 100;

/** The stack is empty here, because only the process itself can print it. */
const SPUN: TurnEndReason = { kind: 'spun', stack: [] };

/** Enforces the limits of one step. It inspects the process only if the step takes long. */
export class StepLimiter {
  private nextLookMs = performance.now() + LOOK_MS;
  private firstCpuMs: number | undefined;
  private sleptMs = 0;

  /** @param shell the id of the process whose descendants are the node */
  constructor(private readonly shell: number | undefined) {}

  overstep(outputBytes: number): TurnEndReason | undefined {
    if (outputBytes > MOST.outputBytes) return SPUN;
    const nowMs = performance.now();
    if (nowMs < this.nextLookMs) return undefined;
    this.nextLookMs = nowMs + LOOK_MS;
    const { cpuMs, memoryBytes, threads, asleep } = usageBelow(this.shell);
    this.firstCpuMs ??= cpuMs;
    if (cpuMs - this.firstCpuMs > TURN_LIMITS.cpuMs) return SPUN;
    if (memoryBytes > MOST.memoryMiB * 2 ** 20) return { kind: 'unsupported', ...describeOutOfMemory(MOST) };
    // Add up the time asleep instead of requiring one long sleep, because runtimes have threads that wake periodically.
    if (asleep === threads) this.sleptMs += LOOK_MS;
    const mostMs = threads > 0 ? MOST.sleepMs : MOST.waitMs;
    if (this.sleptMs < mostMs) return undefined;
    return {
      kind: 'unsupported',
      what: `has waited for ${mostMs / 1000} s of real time, and has not said that it is idle`,
      wayOut:
        'With --lock-step, answer each input with the line {"idle":true}, and flush stdout (`assay docs lock-step`). ' +
        'A plain node for Maelstrom runs without --lock-step.',
    };
  }
}

/** The resource usage of a process's descendants. Only Linux reports it; elsewhere it is zero. */
function usageBelow(pid: number | string | undefined, usage = { cpuMs: 0, memoryBytes: 0, threads: 0, asleep: 0 }) {
  try {
    for (const child of readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean)) {
      const fields = statusOf(`/proc/${child}`).map(Number);
      // Add the process's own CPU time and that of its ended children, in ticks of 10 ms.
      usage.cpuMs += 10 * fields.slice(11, 15).reduce((sum, ticks) => sum + ticks);
      usage.memoryBytes += 4096 * (fields[21] ?? 0);
      for (const thread of readdirSync(`/proc/${child}/task`)) {
        usage.threads++;
        if (!/^[RD]$/.test(statusOf(`/proc/${child}/task/${thread}`)[0] ?? '')) usage.asleep++;
      }
      usageBelow(child, usage);
    }
  } catch {
    // The process has just ended, or there is no /proc.
  }
  return usage;
}

/** The fields of a /proc `stat` file that follow the process's name; see proc_pid_stat(5). */
function statusOf(folder: string): string[] {
  return readFileSync(`${folder}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
}
