export const OWN_USERS = {
  '/etc/passwd': 'root:x:0:0::/root:/bin/sh\nassay:x:1000:1000::/assay/data:/bin/sh\n',
  '/etc/group': 'root:x:0:\nassay:x:1000:\n',
} as const;

/**
 * Fixed contents for the files from which a program learns about its machine, by path. The real files differ between
 * machines and over time, which would break replays.
 */
export function systemFiles(name: string, addresses: ReadonlyMap<string, string>): Record<string, string> {
  const hosts = [...addresses].map(([host, address]) => `${address} ${host}\n`);
  return {
    '/etc/hostname': `${name}\n`,
    '/etc/hosts': `127.0.0.1 localhost\n${hosts.join('')}`,
    '/etc/resolv.conf': '',
    '/etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files\n',
    ...OWN_USERS,
    '/proc/cpuinfo': 'processor\t: 0\nphysical id\t: 0\ncore id\t\t: 0\ncpu cores\t: 1\n\n',
    '/proc/loadavg': '0.00 0.00 0.00 1/1 1\n',
    '/proc/meminfo': 'MemTotal: 4194304 kB\nMemFree: 3145728 kB\nMemAvailable: 3145728 kB\n',
    '/proc/stat': 'cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1735689540\n',
    '/proc/sys/kernel/hostname': `${name}\n`,
    '/sys/devices/system/cpu/online': '0\n',
    '/sys/devices/system/cpu/possible': '0\n',
  };
}
