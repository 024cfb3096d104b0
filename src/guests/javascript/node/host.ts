import { isIP } from 'node:net';
import { promisify } from 'node:util';
import { checkCallback, withErrorCode } from './errors.js';
import type { EventLoop } from './loop.js';
import { restrictedModule } from './refusals.js';
import { errnoOf, type SyscallClient } from './system.js';

/** What `node:os` offers. */
export function createOs(system: SyscallClient): object {
  const { name, folder } = system.start;
  const card = (address: string | undefined, internal: boolean) => [{ address, family: 'IPv4', internal }];
  const facts = {
    hostname: name,
    tmpdir: '/tmp',
    homedir: folder,
    platform: 'linux',
    type: 'Linux',
    release: '6.0.0',
    arch: 'x64',
    machine: 'x86_64',
    endianness: 'LE',
    availableParallelism: 1,
    totalmem: 2 ** 30,
    freemem: 2 ** 29,
  };
  return {
    ...Object.fromEntries(Object.entries(facts).map(([key, value]) => [key, () => value])),
    EOL: '\n',
    uptime: () => system.nowUs() / 1e6,
    loadavg: () => [0, 0, 0],
    cpus: () => [{ model: 'simulated', speed: 1000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } }],
    userInfo: () => ({ uid: 1000, gid: 1000, username: 'node', homedir: folder, shell: null }),
    networkInterfaces: () => ({ lo: card('127.0.0.1', true), eth0: card(system.call('addressOf', name), false) }),
  };
}

export function unknownHostError(hostname: string): Error {
  const details = { errno: errnoOf('ENOTFOUND'), syscall: 'getaddrinfo', hostname };
  return withErrorCode(new Error(`getaddrinfo ENOTFOUND ${hostname}`), 'ENOTFOUND', details);
}

/** `node:dns`, which knows the names of the nodes. */
export function createDns(system: SyscallClient, loop: EventLoop): object {
  const find = (host: string, options?: { all?: boolean }) => {
    const address = isIP(host) ? host : system.call('addressOf', host);
    if (address === undefined) throw unknownHostError(host);
    const found = { address, family: isIP(address) };
    return options?.all ? [found] : found;
  };
  const promised = (host: string, options?: { all?: boolean }) =>
    new Promise<void>((resolve) => loop.complete(resolve)).then(() => find(host, options));
  const lookup = (host: string, ...rest: unknown[]) => {
    const callback = rest.pop();
    checkCallback(callback);
    promised(host, rest[0] as object).then(
      (found) => (Array.isArray(found) ? callback(null, found) : callback(null, found.address, found.family)),
      callback,
    );
  };
  return restrictedModule(system, 'dns', {
    lookup: Object.assign(lookup, { [promisify.custom]: promised }),
    setDefaultResultOrder: () => {},
    promises: restrictedModule(system, 'dns/promises', { lookup: promised }),
  });
}
