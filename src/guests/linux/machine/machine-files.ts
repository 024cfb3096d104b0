import { FIRST_EPHEMERAL_PORT } from '../../../backends/sim/streams/host.js';
import { LAST_EPHEMERAL_PORT } from '../../../backends/sim/streams/tcp.js';
import type { Micros } from '../../../core/kernel/units.js';
import { pageKib } from '../host.js';
import { interfacesOf } from '../sockets/interfaces.js';
import { MAX_BUFFER_BYTES } from '../sockets/options.js';
import { RESOLVER_ADDRESS } from '../sockets/resolver.js';
import { MAX_BACKLOG } from '../sockets/tcp-socket.js';

/*
 * The files from which a program learns about its machine. The real ones differ between machines and over time, which
 * would break replays. supervisor/calls/machine.c and files/status.c answer calls with the same values.
 */

export const DEFAULT_USER_FILES = {
  '/etc/passwd': 'root:x:0:0::/root:/bin/sh\nassay:x:1000:1000::/assay/data:/bin/sh\n',
  '/etc/group': 'root:x:0:\nassay:x:1000:\n',
} as const;

export const TICK_US: Micros = 10_000;
const MEMORY_KIB = { total: 4 * 2 ** 20, free: 3 * 2 ** 20 } as const;

export interface MachineFacts {
  readonly name: string;
  readonly address: string;
  /** Of the cluster's hosts, by name. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly bootId: readonly number[];
  readonly processors: number;
}

export const joinLines = (all: readonly string[]): string => all.map((line) => `${line}\n`).join('');

/** A table of sizes, as in meminfo and smaps. */
export function formatSizeTable(kib: Readonly<Record<string, number>>): string {
  return joinLines(Object.entries(kib).map(([name, size]) => `${`${name}:`.padEnd(16)}${String(size).padStart(8)} kB`));
}

function uuidOf(words: readonly number[]): string {
  const digits = words.map((word) => word.toString(16).padStart(8, '0')).join('');
  return digits.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-');
}

/** Files of one line each, in one folder. */
function settings(folder: string, values: Readonly<Record<string, string | number>>): Record<string, string> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [`${folder}/${name}`, `${value}\n`]));
}

const zeros = (names: string) => Object.fromEntries(names.split(' ').map((name) => [name, 0]));

/** All processors, in the two ways in which Linux writes a set of them: `0-3` and `f`. */
export const processorList = (processors: number): string => (processors > 1 ? `0-${processors - 1}` : '0');
export const processorMask = (processors: number): string => (2 ** processors - 1).toString(16);

/** A processor's lines in cpuinfo, with the features that every such processor has. */
function processorLines(id: number, processors: number): string[] {
  const x64 = [
    ...['model name\t: Simulated processor', 'cpu MHz\t\t: 2000.000', 'cache size\t: 512 KB', 'physical id\t: 0'],
    ...[`siblings\t: ${processors}`, `core id\t\t: ${id}`, `cpu cores\t: ${processors}`],
    'flags\t\t: fpu cmov mmx sse sse2',
  ];
  const arm64 = [
    ...['BogoMIPS\t: 2000.00', 'Features\t: fp asimd', 'CPU implementer\t: 0x00', 'CPU architecture: 8'],
    ...['CPU variant\t: 0x0', 'CPU part\t: 0x000', 'CPU revision\t: 0'],
  ];
  return [`processor\t: ${id}`, ...(process.arch === 'arm64' ? arm64 : x64), ''];
}

/** The processors are the cores of one chip. */
function processorSettings(processors: number): Record<string, string> {
  const all = processorList(processors);
  return Object.assign(
    settings('/sys/devices/system/cpu', { online: all, possible: all, present: all, kernel_max: 63 }),
    ...Array.from({ length: processors }, (_, id) =>
      settings(`/sys/devices/system/cpu/cpu${id}/topology`, {
        core_id: id,
        physical_package_id: 0,
        thread_siblings: (2 ** id).toString(16),
        thread_siblings_list: id,
        core_siblings_list: all,
      }),
    ),
    settings('/sys/devices/system/node', { online: 0, possible: 0, 'node0/cpulist': all }),
  );
}

const commonFiles = (processors: number): Record<string, string> => ({
  '/etc/resolv.conf': `nameserver ${RESOLVER_ADDRESS.host}\n`,
  '/etc/nsswitch.conf': 'passwd: files\ngroup: files\nhosts: files dns\nservices: files\nprotocols: files\n',
  ...DEFAULT_USER_FILES,
  '/proc/cpuinfo': joinLines(Array.from({ length: processors }, (_, id) => processorLines(id, processors)).flat()),
  '/proc/meminfo':
    formatSizeTable({
      MemTotal: MEMORY_KIB.total,
      MemFree: MEMORY_KIB.free,
      MemAvailable: MEMORY_KIB.free,
      ...zeros('Buffers Cached SwapCached Active Inactive SwapTotal SwapFree Dirty Writeback AnonPages Mapped Shmem'),
      ...zeros('Slab SReclaimable SUnreclaim PageTables Committed_AS'),
      CommitLimit: MEMORY_KIB.total / 2,
      Hugepagesize: 2048,
    }) + joinLines(['HugePages_Total:       0', 'HugePages_Free:        0']),
  '/proc/vmstat': joinLines([
    `nr_free_pages ${MEMORY_KIB.free / pageKib()}`,
    ...'pgpgin pgpgout pswpin pswpout pgfault pgmajfault'.split(' ').map((name) => `${name} 0`),
  ]),
  '/proc/version': 'Linux version 5.15.0 (assay) #1 Assay\n',
  '/proc/cmdline': 'root=/dev/vda1\n',
  '/proc/swaps': 'Filename\tType\tSize\tUsed\tPriority\n',
  '/proc/cgroups': '#subsys_name\thierarchy\tnum_cgroups\tenabled\n',
  '/proc/filesystems': 'nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\n\text4\n',
  '/proc/diskstats': ` 254       1 vda1${' 0'.repeat(17)}\n`,
  '/proc/partitions': 'major minor  #blocks  name\n\n 254        1    2097152 vda1\n',
  ...settings('/proc/1', { comm: 'init', cgroup: '0::/', statm: '0 0 0 0 0 0 0' }),
  '/proc/1/cmdline': 'init',
  '/proc/1/stat': `1 (init) S 0 1 1 0 -1${' 0'.repeat(9)} 20 0 1${' 0'.repeat(32)}\n`,
  '/proc/1/status':
    'Name:\tinit\nState:\tS (sleeping)\nTgid:\t1\nPid:\t1\nPPid:\t0\nUid:\t0\t0\t0\t0\nGid:\t0\t0\t0\t0\nThreads:\t1\n',
  ...settings('/proc/sys/kernel', {
    ostype: 'Linux',
    osrelease: '5.15.0',
    version: '#1 Assay',
    domainname: '(none)',
    core_pattern: 'core',
    pid_max: 32_768,
    'threads-max': 4096,
    cap_last_cap: 40,
    ngroups_max: 65_536,
    'random/entropy_avail': 256,
  }),
  ...settings('/proc/sys/fs', {
    'file-max': 2 ** 20,
    'file-nr': `0\t0\t${2 ** 20}`,
    nr_open: 2 ** 20,
    'aio-max-nr': 65_536,
    'aio-nr': 0,
    'pipe-max-size': 2 ** 20,
  }),
  ...settings('/proc/sys/vm', {
    overcommit_memory: 0,
    overcommit_ratio: 50,
    max_map_count: 65_530,
    swappiness: 60,
    nr_hugepages: 0,
    zone_reclaim_mode: 0,
  }),
  ...settings('/proc/sys/net', {
    'core/somaxconn': MAX_BACKLOG,
    'core/rmem_max': MAX_BUFFER_BYTES,
    'core/wmem_max': MAX_BUFFER_BYTES,
    'ipv4/ip_local_port_range': `${FIRST_EPHEMERAL_PORT}\t${LAST_EPHEMERAL_PORT}`,
    'ipv4/tcp_fastopen': 0,
    'ipv4/tcp_fin_timeout': 60,
    'ipv4/tcp_keepalive_time': 7200,
    'ipv4/tcp_keepalive_intvl': 75,
    'ipv4/tcp_keepalive_probes': 9,
    'ipv6/bindv6only': 0,
    'ipv6/conf/all/disable_ipv6': 0,
  }),
  ...processorSettings(processors),
  ...settings('/sys/kernel/mm/transparent_hugepage', {
    enabled: 'always madvise [never]',
    defrag: 'always defer defer+madvise madvise [never]',
  }),
});

/** The files that never change, by path. */
export function fixedFiles({ name, address, addresses, bootId, processors }: MachineFacts): Record<string, string> {
  const interfaces = interfacesOf(address).map((each) =>
    settings(`/sys/class/net/${each.name}`, {
      ifindex: each.index,
      mtu: each.packetBytes,
      type: each.type,
      operstate: each.name === 'lo' ? 'unknown' : 'up',
      address: each.hardware.toString('hex').replace(/..(?!$)/g, '$&:'),
    }),
  );
  // Replicas may share a host name. To each of them it means itself.
  const hosts = [...addresses].map(([host, each]) => `${host === name ? address : each} ${host}`);
  return Object.assign(
    {
      ...commonFiles(processors),
      '/etc/hostname': `${name}\n`,
      '/etc/hosts': joinLines(['127.0.0.1 localhost', '::1 localhost ip6-localhost ip6-loopback', ...hosts]),
    },
    settings('/proc/sys/kernel', { hostname: name, 'random/boot_id': uuidOf(bootId) }),
    ...interfaces,
  );
}

export interface MachineSnapshot {
  readonly upUs: Micros;
  readonly wallUs: Micros;
  readonly cpuUs: Micros;
  readonly processors: number;
  readonly threads: number;
  readonly lastPid: number;
  draw(): number;
}

/** The files whose content depends on when they are read, by path. */
export const LIVE_FILES: Readonly<Record<string, (moment: MachineSnapshot) => string>> = {
  '/proc/stat': ({ upUs, wallUs, cpuUs, lastPid, processors }) => {
    const times = (busyUs: Micros, allUs: Micros): string =>
      `${Math.floor(busyUs / TICK_US)} 0 0 ${Math.floor(Math.max(0, allUs - busyUs) / TICK_US)} 0 0 0 0 0 0`;
    const each = Array.from({ length: processors }, (_, id) => `cpu${id} ${times(id === 0 ? cpuUs : 0, upUs)}`);
    const counts = [
      `btime ${Math.floor((wallUs - upUs) / 1e6)}`,
      `processes ${lastPid}`,
      'procs_running 1',
      'procs_blocked 0',
    ];
    return joinLines([`cpu  ${times(cpuUs, processors * upUs)}`, ...each, 'intr 0', 'ctxt 0', ...counts]);
  },
  '/proc/uptime': ({ upUs, cpuUs, processors }) =>
    `${[upUs, Math.max(0, processors * upUs - cpuUs)].map((us) => (Math.floor(us / TICK_US) / 100).toFixed(2)).join(' ')}\n`,
  '/proc/loadavg': ({ threads, lastPid }) => `0.00 0.00 0.00 1/${threads} ${lastPid}\n`,
  '/proc/sys/kernel/random/uuid': ({ draw }) => `${uuidOf([draw(), draw(), draw(), draw()])}\n`,
};
