import type { SyscallClient } from './system.js';

const RealDate = Date;
const PARTS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds'];

/** A `Date` that reads the simulated wall clock. */
export function createDate(system: SyscallClient): DateConstructor {
  const now = () => Math.floor(system.wallUs() / 1000);
  function SimulatedDate(...args: [number?, number?]): unknown {
    if (!new.target) return new RealDate(now()).toString();
    const time = args.length > 1 ? RealDate.UTC(...(args as [number, number])) : args[0];
    return Reflect.construct(RealDate, [args.length === 0 ? now() : time], new.target);
  }
  Object.defineProperty(SimulatedDate, 'name', { value: 'Date' });
  Object.assign(SimulatedDate, { prototype: RealDate.prototype, now, parse: RealDate.parse, UTC: RealDate.UTC });
  RealDate.prototype.constructor = SimulatedDate;
  showUtc(now);
  return SimulatedDate as unknown as DateConstructor;
}

/** Makes dates use UTC, so that the host's time zone does not leak in. */
function showUtc(now: () => number): void {
  const date = RealDate.prototype as unknown as Record<string, (this: Date, ...args: unknown[]) => unknown>;
  for (const name of PARTS.flatMap((part) => [`get${part}`, `set${part}`]))
    if (name in date) date[name] = date[name.replace('et', 'etUTC')] as () => unknown;
  for (const name of ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']) {
    const format = date[name];
    date[name] = function (locale, options) {
      return format?.call(this, locale ?? 'en-US', { timeZone: 'UTC', ...(options as object) });
    };
  }
  const shown = (pattern: string) =>
    function (this: Date) {
      return this.toUTCString().replace(/(\w+), (\d+) (\w+) (\S+) (\S+) GMT/, pattern);
    };
  const time = '$5 GMT+0000 (Coordinated Universal Time)';
  Object.assign(date, {
    getTimezoneOffset: () => 0,
    toString: shown(`$1 $3 $2 $4 ${time}`),
    toDateString: shown('$1 $3 $2 $4'),
    toTimeString: shown(time),
  });
  const { DateTimeFormat } = Intl;
  function SimulatedFormat(locale = 'en-US', options = {}): Intl.DateTimeFormat {
    const real = new DateTimeFormat(locale, { timeZone: 'UTC', ...options });
    const { format, formatToParts } = real;
    return Object.defineProperties(real, {
      format: { value: (when = now()) => format(when) },
      formatToParts: { value: (when = now()) => formatToParts.call(real, when) },
    });
  }
  const { prototype, supportedLocalesOf } = DateTimeFormat;
  Object.assign(Intl, { DateTimeFormat: Object.assign(SimulatedFormat, { prototype, supportedLocalesOf }) });
}

/** The guest's `performance` object. It stores marks, but no other kind of entry. */
export function createPerformance(system: SyscallClient) {
  const now = () => (system.nowUs() - system.startedUs) / 1000;
  const marks = new Map<unknown, number>();
  return {
    now,
    timeOrigin: system.wallUs() / 1000 - now(),
    mark(name: string) {
      marks.set(name, now());
      return { name, entryType: 'mark', startTime: marks.get(name), duration: 0 };
    },
    measure(name: string, from?: unknown, to?: unknown) {
      const startTime = marks.get(from) ?? 0;
      return { name, entryType: 'measure', startTime, duration: (marks.get(to) ?? now()) - startTime };
    },
    clearMarks: (name?: string) => void (name === undefined ? marks.clear() : marks.delete(name)),
    clearMeasures: () => {},
  };
}
