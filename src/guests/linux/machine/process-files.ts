import { pageKib } from '../host.js';
import type { FromSupervisor } from '../wire/messages.js';
import { formatSizeTable, joinLines, processorList, processorMask, TICK_US } from './machine-files.js';

/** The real size would differ between runs. supervisor/processes/usage.c gives the same. */
const RESIDENT_KIB = 32_768;
const STATES: Readonly<Record<string, string>> = { R: 'running', S: 'sleeping', Z: 'zombie' };

const MOUNTS = [
  { device: '254:1', source: '/dev/vda1', folder: '/', type: 'ext4' },
  { device: '0:3', source: 'proc', folder: '/proc', type: 'proc' },
  { device: '0:4', source: 'sysfs', folder: '/sys', type: 'sysfs' },
  { device: '0:2', source: 'tmpfs', folder: '/dev/shm', type: 'tmpfs' },
];

/** The lines of `status` that the kernel gives alike in every run. */
const STEADY_STATUS =
  /^(Name|Umask|Tgid|Ngid|Pid|PPid|Uid|Gid|FDSize|NS\w+|Vm(Peak|Size|Lck|Pin|Data|Stk|Exe|Lib)|Threads|Sig(Pnd|Blk|Ign|Cgt)|ShdPnd|Cap\w+|NoNewPrivs):/;

type Process = FromSupervisor<'describe'>;

const residentKib = (sizeKib: number) => Math.min(RESIDENT_KIB, sizeKib);

function stat({ real, state, cpuUs, childrenCpuUs, startedUs, nice }: Process): string {
  const end = real.lastIndexOf(')') + 2;
  const ticks = (us: number) => Math.floor(us / TICK_US);
  const fields = real.slice(end).trim().split(' ');
  // By their numbers in proc_pid_stat(5), in which the state is the third.
  const own: Readonly<Record<number, string | number>> = {
    3: state,
    9: 0x400000,
    10: 0,
    11: 0,
    12: 0,
    13: 0,
    14: ticks(cpuUs),
    15: 0,
    16: ticks(childrenCpuUs),
    17: 0,
    18: 20 + nice,
    19: nice,
    22: ticks(startedUs),
    24: residentKib(Number(fields[20]) / 1024) / pageKib(),
    29: 0,
    30: 0,
    35: 0,
    39: 0,
    40: 0,
    41: 0,
    42: 0,
    43: 0,
    44: 0,
    ...(state !== 'Z' && { 52: 0 }),
  };
  return `${real.slice(0, end)}${fields.map((field, at) => own[at + 3] ?? field).join(' ')}\n`;
}

function statm({ real }: Process): string {
  const [size = 0, , , code, , data] = real.trim().split(' ').map(Number);
  return `${size} ${residentKib(size * pageKib()) / pageKib()} 0 ${code} 0 ${data} 0\n`;
}

function status({ real, state, processors }: Process): string {
  const resident = residentKib(Number(/^VmSize:\s*(\d+)/m.exec(real)?.[1]));
  const size = (kib: number) => `${String(kib).padStart(8)} kB`;
  const own: Readonly<Record<string, string | number>> = {
    State: `${state} (${STATES[state]})`,
    TracerPid: 0,
    Groups: '',
    SigQ: '0/4096',
    Seccomp: 0,
    VmHWM: size(resident),
    VmRSS: size(resident),
    RssAnon: size(resident),
    RssFile: size(0),
    RssShmem: size(0),
    VmPTE: size(0),
    VmSwap: size(0),
    Cpus_allowed: processorMask(processors),
    Cpus_allowed_list: processorList(processors),
    Mems_allowed: 1,
    Mems_allowed_list: 0,
    voluntary_ctxt_switches: 0,
    nonvoluntary_ctxt_switches: 0,
  };
  return joinLines(
    real.split('\n').flatMap((line) => {
      const [name = ''] = line.split(':');
      return STEADY_STATUS.test(line) ? [line] : name in own ? [`${name}:\t${own[name]}`] : [];
    }),
  );
}

function usageOf(resident: number): string {
  const none = { Shared_Clean: 0, Shared_Dirty: 0, Private_Clean: 0 };
  return formatSizeTable({
    Rss: resident,
    Pss: resident,
    ...none,
    Private_Dirty: resident,
    Referenced: resident,
    Anonymous: resident,
    AnonHugePages: 0,
    Swap: 0,
    SwapPss: 0,
    Locked: 0,
  });
}

/** Each mapping with its size. The resident memory is that of the first ones. */
function mappingsOf({ real }: Process): { line: string; size: number; resident: number }[] {
  let left = RESIDENT_KIB;
  return [...real.matchAll(/^(\w+)-(\w+) .*\n/gm)].map(([line, from, to]) => {
    const size = line.includes('[vsyscall]') ? 0 : Number(BigInt(`0x${to}`) - BigInt(`0x${from}`)) / 1024;
    const resident = Math.min(left, size);
    left -= resident;
    return { line, size, resident };
  });
}

/** The files in the folder of a process or a thread that the simulator writes, by name. */
export const PROCESS_FILES: Readonly<Record<string, (process: Process) => string>> = {
  stat,
  statm,
  status,
  smaps: (process) =>
    mappingsOf(process)
      .map(
        ({ line, size, resident }) =>
          line + formatSizeTable({ Size: size, KernelPageSize: pageKib(), MMUPageSize: pageKib() }) + usageOf(resident),
      )
      .join(''),
  smaps_rollup: (process) =>
    `00000000-7ffffffff000 ---p 00000000 00:00 0 [rollup]\n${usageOf(mappingsOf(process).reduce((sum, { resident }) => sum + resident, 0))}`,
  schedstat: ({ cpuUs }) => `${1000 * cpuUs} 0 0\n`,
  io: () =>
    joinLines(
      ['rchar', 'wchar', 'syscr', 'syscw', 'read_bytes', 'write_bytes', 'cancelled_write_bytes'].map(
        (name) => `${name}: 0`,
      ),
    ),
  cgroup: () => '0::/\n',
  cpuset: () => '/\n',
  oom_score: () => '0\n',
  wchan: () => '0',
  uid_map: () => '         0          0 4294967295\n',
  gid_map: () => '         0          0 4294967295\n',
  mounts: () => joinLines(MOUNTS.map(({ source, folder, type }) => `${source} ${folder} ${type} rw,noatime 0 0`)),
  mountinfo: () =>
    joinLines(
      MOUNTS.map(
        ({ device, source, folder, type }, at) =>
          `${at + 2} ${at === 0 ? 1 : 2} ${device} / ${folder} rw,noatime - ${type} ${source} rw`,
      ),
    ),
};
