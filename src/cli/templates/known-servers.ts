/** A server whose built-in adapter can lend its client and its status to a user's. */
export interface KnownServer {
  /** Of the built-in system, as `assay/systems` exports it. */
  readonly name: string;
  /** The last part of its image's name, or its program. */
  readonly programs: RegExp;
  readonly offers: readonly string[];
  /** Each port is the first number that its pattern finds in the node's settings, or else the usual one. */
  readonly clientPort: Port;
  readonly ports?: Readonly<Record<string, Port>>;
  readonly peerPorts: readonly number[];
  readonly isInGo?: boolean;
  /** Whether its `setUp` is needed. */
  readonly setsUp?: boolean;
  readonly observation?: string;
  /** What the user must see to. */
  todos(settings: string): string[];
}

interface Port {
  readonly pattern: RegExp;
  readonly usual: number;
}

export function portIn(settings: string, { pattern, usual }: Port): number {
  return Number(pattern.exec(settings)?.[1] ?? usual);
}

const NATS_MONITOR =
  /(?:(?:^|\s)(?:--?m|--?http_port)[ =]|^\s*(?:http|http_port|monitor_port)\s*[:= ]\s*"?(?:[\w.]*:)?)(\d+)/m;

const KNOWN_SERVERS: readonly KnownServer[] = [
  {
    name: 'etcd',
    programs: /^etcd$/,
    offers: ['read', 'write', 'cas', 'append', 'txn', 'delete', 'large-values'],
    clientPort: { pattern: /listen[-_]client[-_]urls[=: ]+['"]?https?:\/\/[^\s,]*:(\d+)/i, usual: 2379 },
    peerPorts: [2380],
    isInGo: true,
    observation: "reportedTerm: 'applied'",
    todos: (settings) =>
      /listen[-_]client[-_]urls[=: ]+['"]?https/i.test(settings)
        ? ['this client does not support TLS: make etcd listen on http.']
        : [],
  },
  {
    name: 'nats',
    programs: /^nats(-server)?$/,
    offers: ['read', 'write', 'cas', 'delete', 'large-values'],
    clientPort: { pattern: NATS_MONITOR, usual: 8222 },
    ports: {
      nats: { pattern: /(?:(?:^|\s)(?:-p|--?port)[ =]|^(?:port|listen)\s*[:= ]\s*"?(?:[\w.]*:)?)(\d+)/m, usual: 4222 },
    },
    peerPorts: [6222],
    isInGo: true,
    setsUp: true,
    todos: (settings) => [
      ...(NATS_MONITOR.test(settings)
        ? []
        : ['`status` needs the NATS monitoring port: start each node with --http_port 8222.']),
      ...(/jetstream|-js\b/i.test(settings) ? [] : ['this client needs JetStream: start each node with --jetstream.']),
      ...(/\b(password|pass|token)\b/i.test(settings)
        ? ['this client does not log in: allow access without a password (`no_auth_user`).']
        : []),
    ],
  },
  {
    name: 'zookeeper',
    programs: /^(cp-)?zookeeper$/,
    offers: ['read', 'write', 'cas', 'delete', 'large-values'],
    clientPort: { pattern: /admin[._]server_?port(?:_number)?=(\d+)/i, usual: 8080 },
    ports: { zookeeper: { pattern: /(?:client_?port=|port_number=|;)(\d+)/i, usual: 2181 } },
    peerPorts: [2888, 3888],
    todos: () => ['`status` needs the AdminServer on `clientPort`, and assumes that n1 has the server id 1.'],
  },
];

/** @param names of images or programs: `quay.io/coreos/etcd:v3.5.7`, `/usr/bin/etcd` */
export function knownServer(names: readonly (string | undefined)[]): KnownServer | undefined {
  const programs = names.map((name = '') => name.replace(/^.*[\\/]/, '').replace(/[:@].*$/, ''));
  return KNOWN_SERVERS.find((server) => programs.some((program) => server.programs.test(program)));
}
