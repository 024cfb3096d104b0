import { beforeEach, describe, expect, it } from 'vitest';
import { CrashReports } from '../../../../src/backends/crashes/crash-reports.js';
import type { LogLine } from '../../../../src/backends/crashes/log-line.js';
import { RunClock } from '../../../../src/backends/run-clock.js';
import type { CrashEvent } from '../../../../src/core/history/events.js';

/** The engine's clock is an hour ahead of the harness's. */
const AHEAD_MS = 3_600_000;
const GO_PANIC = ['panic: index out of range', '', 'goroutine 1 [running]:', 'main.main()'];

describe('crash reports', () => {
  let beganMs: number;
  let crashes: CrashEvent[];
  let reports: CrashReports;
  beforeEach(() => {
    beganMs = Date.now();
    crashes = [];
    const clock = new RunClock();
    reports = new CrashReports({ clock, engineAheadMs: AHEAD_MS, onCrash: (crash) => crashes.push(crash) });
  });

  const said = (atMs: number, texts: readonly string[]): LogLine[] =>
    texts.map((text) => ({ wallMs: beganMs + AHEAD_MS + atMs, text }));
  const ended = (exitCode: number, fromMs: number, toMs: number) => ({
    exitCode,
    outOfMemory: false,
    startedMs: beganMs + fromMs,
    endedMs: beganMs + AHEAD_MS + toMs,
  });
  const ordinary = { wasSignalled: false, hasAnswered: true };

  it('quote the panic of a crashed process, once', () => {
    const log = [...said(-900, ['ready']), ...said(-500, GO_PANIC), ...said(-400, ['ready', 'no leader'])];
    reports.ended('n1', ended(2, -1000, -490), log.slice(0, 5), ordinary);
    reports.ended('n1', ended(3, -450, -300), log, ordinary);
    reports.examine('n1', log, 0);
    expect(crashes).toMatchObject([
      { node: 'n1', cause: 'exit', exitCode: 2, reason: GO_PANIC[0], log: GO_PANIC.filter((line) => line !== '') },
      { node: 'n1', cause: 'exit', exitCode: 3, log: ['ready', 'no leader'] },
    ]);
  });

  it('include panics before a kill or a stop, but not the fatal message of a server that is being stopped', () => {
    const fatal = '{"level":"fatal","msg":"listener closed"}';
    const stoppingUs = 0;
    reports.examine('n2', [...said(-500, GO_PANIC), ...said(50, GO_PANIC), ...said(60, [fatal])], stoppingUs);
    expect(crashes.map(({ cause, reason }) => [cause, reason])).toEqual([
      ['panic', GO_PANIC[0]],
      ['panic', GO_PANIC[0]],
    ]);
    reports.examine('n3', said(-500, [fatal]), 1000);
    expect(crashes.at(-1)).toMatchObject({ node: 'n3', cause: 'panic', reason: 'listener closed' });
  });

  it('leave out panics while a fault had spoilt the disk, but not those before and after', () => {
    reports.expected('n1', beganMs - 800, beganMs - 300);
    reports.examine('n1', [...said(-900, GO_PANIC), ...said(-500, GO_PANIC), ...said(-100, GO_PANIC)], 0);
    expect(crashes).toHaveLength(2);
  });

  it('leave out the fatal line of a server that refuses to join, but not its panic', () => {
    const fatal = (msg: string) => [JSON.stringify({ level: 'fatal', msg }), 'starting', 'reading', 'listening'];
    reports.refused('n1', beganMs - 800);
    reports.examine(
      'n1',
      [...said(-900, fatal('earlier')), ...said(-500, fatal('refused')), ...said(-100, GO_PANIC)],
      1e6,
    );
    expect(crashes.map(({ reason }) => reason)).toEqual(['earlier', GO_PANIC[0]]);
  });

  it('distinguish bugs from what others did to the server', () => {
    const causeOf = (exitCode: number, texts: readonly string[], known: Partial<typeof ordinary> = {}) => {
      reports.ended('n1', ended(exitCode, -100, -50), said(-60, texts), { ...ordinary, ...known });
      return crashes.at(-1)?.cause;
    };
    expect(causeOf(139, ['ready'])).toBe('exit');
    expect(causeOf(137, ['ready'])).toBe('killed');
    expect(causeOf(0, ['bye'], { wasSignalled: true })).toBe('killed');
    expect(causeOf(2, GO_PANIC, { wasSignalled: true })).toBe('exit');
    expect(causeOf(2, ['fatal error: out of memory', 'goroutine 1 [running]:'])).toBe('no-memory');
    expect(causeOf(1, ['write /data/log: no space left on device'])).toBe('no-space');
    expect(causeOf(2, ['flag provided but not defined: -x'], { hasAnswered: false })).toBe('never-ready');
    expect(causeOf(2, GO_PANIC, { hasAnswered: false })).toBe('exit');
  });
});
