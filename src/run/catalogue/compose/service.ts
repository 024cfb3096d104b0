import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { z } from 'zod';
import { isObject } from '../../../core/kernel/is-object.js';
import { parseStopSignal } from '../../../core/kernel/stop-signals.js';
import { type ShellWords, shellWords } from './shell-words.js';

const text = z.union([z.string(), z.number(), z.bigint(), z.boolean()], 'must be a string').transform(String);
const flag = text.transform((value) => /^(true|yes|on|y)$/i.test(value));
const whole = text.transform(Number).pipe(z.int('must be a whole number').min(0).max(1000));

/**
 * A schema for a value with a short and a long form. Unlike a union, it reports only the error of the form that was
 * used.
 */
function forms<Short extends z.ZodType, Long extends z.ZodType>(
  isShort: (value: unknown) => boolean,
  short: Short,
  long: Long,
) {
  return z.unknown().transform((value, context): z.output<Short> | z.output<Long> => {
    const { data, error } = (isShort(value) ? short : long).safeParse(value);
    for (const { message, path } of error?.issues ?? []) context.addIssue({ code: 'custom', message, path });
    return data as z.output<Short>;
  });
}
const isScalar = (value: unknown) => typeof value !== 'object';
const oneOrList = <Item extends z.ZodType>(item: Item) =>
  z.preprocess((value) => (Array.isArray(value) ? value : [value]), z.array(item));

/**
 * Variables as a list (`[A=1, B]`) or a mapping (`{ A: 1, B: }`). A name without a value becomes null, and inherits its
 * value from outside.
 */
const mapping = forms(
  Array.isArray,
  z.array(text).transform((pairs) => {
    const split = pairs.map((pair) => /^([^=]*)(?:=(.*))?$/s.exec(pair) ?? []);
    return Object.fromEntries(split.map(([, name = '', value = null]) => [name, value]));
  }),
  z.record(z.string(), text.nullable()),
);

const words = forms(
  Array.isArray,
  z.array(text).transform((list): ShellWords => ({ words: list })),
  text.transform(shellWords).pipe(z.custom<ShellWords>((value) => value !== undefined, 'has an unclosed quote')),
);

/** The container-side ports, from `[[IP:]HOST:]PORT[-LAST][/PROTOCOL]` or the long form. UDP ports are left out. */
const ports = z
  .array(
    forms(
      isScalar,
      text,
      z.object({ target: text, protocol: text.default('tcp') }).transform((port) => `${port.target}/${port.protocol}`),
    ).transform((port, context) => {
      const [, first = 0, last = first, protocol = 'tcp'] = /(?:^|:)(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(port) ?? [];
      if (+first < 1 || +last < +first || +last > 65_535) context.addIssue(`has "${port}", which is not a port`);
      else if (protocol.toLowerCase() === 'tcp')
        return Array.from({ length: +last - +first + 1 }, (_, at) => +first + at);
      return [];
    }),
  )
  .transform((lists) => lists.flat());

export interface Mount {
  /** `bind`, `volume`, `tmpfs`, … */
  readonly type: string;
  /** An absolute path for `bind`, otherwise a name. Absent: a volume without a name. */
  readonly source?: string | undefined;
  readonly target: string;
  readonly read_only?: boolean | undefined;
  readonly volume?: { readonly subpath?: string | undefined } | undefined;
}

function shortMount(short: string): Mount {
  const [first = '', target, mode = ''] = short.split(/(?<!^[A-Za-z](?=:[\\/].*:)):/);
  if (target === undefined) return { type: 'volume', target: first };
  const type = /^([./~\\]|[A-Za-z]:)/.test(first) ? 'bind' : 'volume';
  return { type, source: first, target, read_only: mode.split(',').includes('ro') };
}

/** A list of names, or a mapping from names to settings. */
const named = <Settings extends z.ZodType>(settings: Settings) =>
  z.preprocess(
    (value) => (Array.isArray(value) ? Object.fromEntries(value.map((name) => [name, null])) : value),
    z.record(z.string(), settings.nullable()),
  );

/** Permissions: a number, which YAML has read as octal, or a text of octal digits. */
const mode = z.union(
  [
    z.bigint().transform(Number),
    z
      .string()
      .regex(/^(0o)?[0-7]+$/)
      .transform((digits) => Number.parseInt(digits.replace('0o', ''), 8)),
  ],
  'must be permissions such as 0440',
);

const UNITS_MS: Readonly<Record<string, number>> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1, us: 1e-3, ns: 1e-6 };
const PART_OF_DURATION = /(\d+(?:\.\d+)?)(h|ms|m|s|us|ns)/g;

/** A duration such as `1m30s`, in milliseconds. */
const duration = text
  .refine((value) => /^0?$/.test(value.replace(PART_OF_DURATION, '')), 'must be a duration such as 1m30s')
  .transform((value) =>
    [...value.matchAll(PART_OF_DURATION)].reduce(
      (sum, [, amount, unit = '']) => sum + Number(amount) * (UNITS_MS[unit] ?? 0),
      0,
    ),
  );

const RESTART = /^(|no|none|never|false|always|any|unless-stopped|on-failure(:\d+)?)$/;

const granted = z.array(
  z.preprocess(
    (value) => (isScalar(value) ? { source: value } : value),
    z.object({
      source: text,
      target: text.optional(),
      mode: mode.optional(),
      uid: text.optional(),
      gid: text.optional(),
    }),
  ),
);

/** A schema for a path in a compose file. Relative paths are resolved against `folder`. */
export function pathSchema(folder: string) {
  return text.transform((path) => resolve(folder, path.replace(/^~(?=$|[\\/])/, homedir())));
}

/**
 * Normalizes a service to long-form attributes and absolute paths, so that two definitions merge as plain data.
 * Attributes that Assay does not read stay as they are.
 */
export function serviceSchema(folder: string) {
  const path = pathSchema(folder);
  const longMount = z.looseObject({
    type: text,
    source: text.optional(),
    target: text,
    read_only: flag.optional(),
    volume: z.looseObject({ subpath: text.optional() }).optional(),
  });
  const mount = forms(isScalar, text.transform(shortMount), longMount).transform(
    (each): Mount => ({
      ...each,
      source: each.type === 'bind' ? path.parse(each.source ?? '.') : each.source,
      target: each.target.replace(/(?<=.)\/+$/, ''),
    }),
  );
  const context = text.transform((place) => (isRemoteContext(place) ? place : path.parse(place)));
  const build = z.looseObject({ context, dockerfile: text, target: text, args: mapping }).partial();
  const envFile = z.object({ path, required: flag.default(true), format: text.optional() });
  const long = <Long extends z.ZodType>(key: string, schema: Long) =>
    z.preprocess((value) => (isScalar(value) ? { [key]: value } : value), schema);
  const test = forms(
    Array.isArray,
    z.array(text),
    text.transform((line) => ['CMD-SHELL', line]),
  );
  return z
    .looseObject({
      extends: long('service', z.object({ service: text, file: path.optional() })),
      image: text,
      build: long('context', build),
      entrypoint: words,
      command: words,
      environment: mapping,
      env_file: oneOrList(long('path', envFile)),
      ports,
      expose: ports,
      volumes: z.array(mount).transform((all) => Object.fromEntries(all.map((each) => [each.target, each]))),
      configs: granted,
      secrets: granted,
      healthcheck: z
        .looseObject({
          timeout: duration,
          test: test.transform((list) => ({ words: list })),
          disable: flag,
          start_period: duration,
          interval: duration,
          retries: whole,
        })
        .partial(),
      hostname: text,
      domainname: text,
      container_name: text,
      user: text,
      working_dir: text,
      networks: named(
        z
          .looseObject({
            aliases: z.array(text),
            ipv4_address: text.pipe(z.ipv4('must be an address such as 10.20.0.11').or(z.literal(''))),
            ipv6_address: text,
          })
          .partial(),
      ),
      links: z.array(text),
      depends_on: named(z.looseObject({ condition: text, required: flag }).partial()),
      restart: text.refine((policy) => RESTART.test(policy), 'must be no, always, on-failure or unless-stopped'),
      post_start: z.array(
        z.looseObject({
          command: words.refine((given) => given?.words.length !== 0, 'must not be empty'),
          user: text.optional(),
          working_dir: text.optional(),
          environment: mapping.optional(),
        }),
      ),
      stop_signal: text.refine(
        (signal) => signal === '' || parseStopSignal(signal) !== undefined,
        'must be a signal that asks for a shutdown, such as SIGINT',
      ),
      stop_grace_period: duration,
      labels: mapping,
      profiles: z.array(text),
      scale: whole,
      deploy: z
        .looseObject({ replicas: whole, restart_policy: z.looseObject({ condition: text.optional() }) })
        .partial(),
    })
    .partial();
}

export type Service = z.output<ReturnType<typeof serviceSchema>>;

/** Whether a build's context is a repository or an archive elsewhere. */
export function isRemoteContext(context: string): boolean {
  return /^([a-z+]+:\/\/|git@)/.test(context);
}

/** Mappings merge and lists add up; commands and mounts are replaced (Compose specification, "Merge and override"). */
export function mergeServices<Value>(base: Value, over: Value): Value {
  if (Array.isArray(base) && Array.isArray(over)) return [...new Set([...base, ...over])] as Value;
  if (!isObject(base) || !isObject(over) || 'words' in over || ('type' in over && 'target' in over)) return over;
  const both = Object.entries(over).map(([key, value]) => [key, mergeServices(base[key], value)]);
  return { ...base, ...Object.fromEntries(both) };
}
