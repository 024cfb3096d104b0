// Preloaded by `SLOW_CLOCK` of program.ts. Threads inherit the variable, so their dates agree.
const TIMES_SLOWER = 30;

process.env.SLOW_CLOCK_SINCE ??= String(Date.now());
const sinceMs = Number(process.env.SLOW_CLOCK_SINCE);
const realDate = Date.now;
const realTime = performance.now.bind(performance);

const SlowDate = new Proxy(Date, {
  construct: (Real, given, subclass) => Reflect.construct(Real, given.length > 0 ? given : [Real.now()], subclass),
});

// TypeScript would take plain assignments for new declarations of these globals.
Object.assign(Date, { now: () => sinceMs + Math.floor((realDate() - sinceMs) / TIMES_SLOWER) });
Object.assign(globalThis, { Date: SlowDate });
Object.assign(performance, { now: () => realTime() / TIMES_SLOWER });
