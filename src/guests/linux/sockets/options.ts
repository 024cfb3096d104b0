import { NEG_ERRNO } from '../errno.js';

export const LEVEL = { ip: 0, socket: 1, tcp: 6, udp: 17, ipv6: 41, netlink: 270 } as const;

/** An option whose value is a number. */
export interface Option {
  readonly level: number;
  readonly number: number;
  readonly usual: number;
  /** What the socket stores for a given value, or `undefined` for EINVAL. */
  accept(value: number): number | undefined;
}

const flag = (level: number, number: number, usual = 0): Option => ({
  level,
  number,
  usual,
  accept: (value) => Number(value !== 0),
});
const within = (level: number, number: number, usual: number, least: number, most = 2 ** 31): Option => ({
  level,
  number,
  usual,
  accept: (value) => (value >= least && value <= most ? value : undefined),
});
/** -1 stands for the usual value. */
const hops = (level: number, number: number, usual: number, least = 0): Option => ({
  level,
  number,
  usual,
  accept: (value) => (value === -1 ? usual : value >= least && value <= 255 ? value : undefined),
});

/** `net.core.wmem_max` and `rmem_max`, and also the size of a UDP socket's buffers. */
export const MAX_BUFFER_BYTES = 212_992;
const buffer = (number: number, least: number): Option => ({
  level: LEVEL.socket,
  number,
  usual: MAX_BUFFER_BYTES,
  accept: (value) => Math.max(least, 2 * Math.min(value >>> 0, MAX_BUFFER_BYTES)),
});

/**
 * The options that a socket keeps as a number. Those that it only stores tune what the simulated network does not have:
 * routers, classes of service, sizes of packets, and delays that gather small segments.
 */
export const OPTIONS = {
  reusesAddress: flag(LEVEL.socket, 2),
  broadcasts: flag(LEVEL.socket, 6),
  sendBuffer: buffer(7, 4608),
  receiveBuffer: buffer(8, 2304),
  keepsAlive: flag(LEVEL.socket, 9),
  inlinesUrgentData: flag(LEVEL.socket, 10),
  skipsChecksum: flag(LEVEL.socket, 11),
  priority: within(LEVEL.socket, 12, 0, 0, 6),
  reusesPort: flag(LEVEL.socket, 15),
  lowWater: { level: LEVEL.socket, number: 18, usual: 1, accept: (value) => (value < 0 ? 2 ** 31 - 1 : value || 1) },
  stampsMicros: flag(LEVEL.socket, 29),
  stampsNanos: flag(LEVEL.socket, 35),
  incomingProcessor: within(LEVEL.socket, 49, -1, -1),

  serviceType: { level: LEVEL.ip, number: 1, usual: 0, accept: (value) => value & 0xff },
  hops: hops(LEVEL.ip, 2, 64, 1),
  wantsTarget: flag(LEVEL.ip, 8),
  discoversPacketSize: within(LEVEL.ip, 10, 1, 0, 5),
  wantsErrors: flag(LEVEL.ip, 11),
  wantsHops: flag(LEVEL.ip, 12),
  wantsServiceType: flag(LEVEL.ip, 13),
  bindsFreely: flag(LEVEL.ip, 15),
  bindsNoPort: flag(LEVEL.ip, 24),
  multicastHops: hops(LEVEL.ip, 33, 1),
  hearsOwnMulticast: flag(LEVEL.ip, 34, 1),
  hearsAllGroups: within(LEVEL.ip, 49, 1, 0, 1),

  ipv6Hops: hops(LEVEL.ipv6, 16, 64),
  ipv6MulticastInterface: within(LEVEL.ipv6, 17, 0, 0, 2),
  ipv6MulticastHops: hops(LEVEL.ipv6, 18, 1),
  ipv6HearsOwnMulticast: within(LEVEL.ipv6, 19, 1, 0, 1),
  ipv6DiscoversPacketSize: within(LEVEL.ipv6, 23, 1, 0, 5),
  ipv6WantsErrors: flag(LEVEL.ipv6, 25),
  isOnlyIpv6: flag(LEVEL.ipv6, 26),
  ipv6HearsAllGroups: flag(LEVEL.ipv6, 29, 1),
  ipv6WantsTarget: flag(LEVEL.ipv6, 49),
  ipv6WantsHops: flag(LEVEL.ipv6, 51),
  ipv6DoesNotFragment: flag(LEVEL.ipv6, 62),
  ipv6WantsClass: flag(LEVEL.ipv6, 66),
  ipv6Class: hops(LEVEL.ipv6, 67, 0),

  sendsAtOnce: flag(LEVEL.tcp, 1),
  segmentBytes: {
    level: LEVEL.tcp,
    number: 2,
    usual: 0,
    accept: (value) => (value === 0 || (value >= 88 && value <= 32_767) ? value : undefined),
  },
  corks: flag(LEVEL.tcp, 3),
  keepIdleS: within(LEVEL.tcp, 4, 7200, 1, 32_767),
  keepIntervalS: within(LEVEL.tcp, 5, 75, 1, 32_767),
  keepCount: within(LEVEL.tcp, 6, 9, 1, 127),
  connectTries: within(LEVEL.tcp, 7, 6, 1, 127),
  defersAcceptS: within(LEVEL.tcp, 9, 0, 0),
  windowClamp: within(LEVEL.tcp, 10, 0, 0),
  acknowledgesAtOnce: flag(LEVEL.tcp, 12, 1),
  userTimeoutMs: within(LEVEL.tcp, 18, 0, 0),
  fastOpenQueue: within(LEVEL.tcp, 23, 0, 0),
  unsentLowWater: within(LEVEL.tcp, 25, 0, 0),
} as const satisfies Record<string, Option>;
export type OptionName = keyof typeof OPTIONS;

export const keyOf = (level: number, number: number): number => level * 1024 + number;

const NAMES = new Map(
  Object.entries(OPTIONS).map(([name, { level, number }]) => [keyOf(level, number), name as OptionName]),
);

export function optionNamed(level: number, number: number): OptionName | undefined {
  return NAMES.get(keyOf(level, number));
}

/** The options with a structure, or that can only be read. */
export const SPECIAL_OPTIONS = {
  type: keyOf(LEVEL.socket, 3),
  error: keyOf(LEVEL.socket, 4),
  linger: keyOf(LEVEL.socket, 13),
  peerCredentials: keyOf(LEVEL.socket, 17),
  sendLowWater: keyOf(LEVEL.socket, 19),
  receiveTimeout: keyOf(LEVEL.socket, 20),
  sendTimeout: keyOf(LEVEL.socket, 21),
  listens: keyOf(LEVEL.socket, 30),
  protocol: keyOf(LEVEL.socket, 38),
  family: keyOf(LEVEL.socket, 39),
  ipOptions: keyOf(LEVEL.ip, 4),
  packetSize: keyOf(LEVEL.ip, 14),
  multicastInterface: keyOf(LEVEL.ip, 32),
  joinGroup: keyOf(LEVEL.ip, 35),
  leaveGroup: keyOf(LEVEL.ip, 36),
  tcpInfo: keyOf(LEVEL.tcp, 11),
  congestion: keyOf(LEVEL.tcp, 13),
} as const;

/** Those that an unprivileged user may not set, with their errors: `SO_DEBUG`, forced buffers, marks, transparency. */
export const PRIVILEGED_OPTIONS: ReadonlyMap<number, number> = new Map([
  [keyOf(LEVEL.socket, 1), NEG_ERRNO.EACCES],
  ...[32, 33, 36].map((number) => [keyOf(LEVEL.socket, number), NEG_ERRNO.EPERM] as const),
  [keyOf(LEVEL.ip, 19), NEG_ERRNO.EPERM],
]);
