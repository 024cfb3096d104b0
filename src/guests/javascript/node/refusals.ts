import { nodeModule } from './globals-snapshot.js';
import type { SyscallClient } from './system.js';

/** A function or class that ends the run when it is called. Until then, it can be imported, passed around and extended. */
export function unsupportedStub(system: SyscallClient, name: string): () => never {
  return function refused() {
    return system.refuse(`uses ${name}, which the simulator does not offer`);
  };
}

/**
 * Returns `offered`, completed with the other members of `real`: plain values are copied, and the rest become refusals.
 */
export function withUnsupportedStubs<T extends object>(
  system: SyscallClient,
  name: string,
  real: object,
  offered: T,
): T {
  const members = offered as Record<string, unknown>;
  for (const key in real) {
    if (key in offered) continue;
    const value = (real as Record<string, unknown>)[key];
    if (typeof value === 'function') members[key] = unsupportedStub(system, `${name}.${key}`);
    else if (typeof value !== 'object' || value === null || /^(constants|[A-Z_]+)$/.test(key)) members[key] = value;
    else members[key] = deepUnsupportedStub(system, `${name}.${key}`);
  }
  return offered;
}

/**
 * A restricted version of one of Node's modules. It has the members in `offered` and the real members that match
 * `kept`; its other functions are refusals.
 */
export function restrictedModule<T extends object>(system: SyscallClient, name: string, offered: T, kept?: RegExp): T {
  const real = nodeModule(name);
  const keys = Object.keys(real).filter((key) => kept?.test(key) && !(key in offered));
  return withUnsupportedStubs(
    system,
    name,
    real,
    Object.assign(offered, Object.fromEntries(keys.map((key) => [key, real[key]]))),
  );
}

/** A refusal whose members are all refusals too, for something with unknown members, such as a native module. */
export function deepUnsupportedStub(system: SyscallClient, name: string): object {
  return new Proxy(unsupportedStub(system, name), {
    get: (target, key) =>
      typeof key === 'symbol' || key in target || key === 'then' || key === '__esModule'
        ? Reflect.get(target, key)
        : deepUnsupportedStub(system, name),
  });
}
