// Guesses from the code alone which classes a program will load. A list from a trial run would be shorter, but it would
// depend on which run came first.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { contentOf, manifestValue, readJar } from '../../../backends/build/jar.js';
import { tryOrUndefined } from '../../../core/kernel/thrown.js';
import { isFile } from '../../../core/reading/files.js';
import { attributeOf, type ClassFile, readClass } from '../places/java/class-file.js';
import { runtimeClassReader } from './runtime-classes.js';

/** An archive of fewer classes does not earn back its cost. Beyond the most, those far from the main class are left out. */
const CLASSES = { fewest: 200, most: 12_000 } as const;

/** The packages of the JDK that servers use. Its references would otherwise lead to nearly all of it. */
const USUAL_IN_RUNTIME =
  /^(java\/(io|lang|math|net|nio|security|text|time|util)\/|javax\/management\/|com\/sun\/(jmx|management)\/|sun\/(management|nio|reflect|util)\/|(sun\/net|sun\/security\/(jca|provider|util)|jdk\/net)\/[^/]*$|jdk\/internal\/(logger|math|misc|reflect|util)\/)/;

/** By their numbers in JVMS §5.4.3.5. */
const HANDLE_KINDS: Readonly<Record<number, string>> = {
  5: 'REF_invokeVirtual',
  6: 'REF_invokeStatic',
  7: 'REF_invokeSpecial',
  8: 'REF_newInvokeSpecial',
  9: 'REF_invokeInterface',
};

/** HotSpot gives up at a line that is too long, or that has a word which it does not expect. */
const PLAIN_LINE = /^([\w$/]{1,500}|@lambda-proxy [\w$/;()[<> -]{1,3000})$/;

/** All paths are of this machine. */
export interface JavaCodePaths {
  readonly jars: readonly string[];
  /** Default: that of the first jar. */
  readonly mainClass: string | undefined;
  /** The folder `lib` of the runtime. */
  readonly runtime: string;
}

/** The text for `-XX:SharedClassListFile`. Undefined if the program is too small for an archive. */
export function classListOf({ jars, mainClass, runtime }: JavaCodePaths): string | undefined {
  const opened = jars.flatMap((path) => tryOrUndefined(() => readJar(readFileSync(path))) ?? []);
  const entries = opened.flatMap((jar) => jar.entries);
  const own = new Map<string, () => Buffer>();
  for (const entry of entries.toReversed())
    if (entry.name.endsWith('.class')) own.set(entry.name.slice(0, -'.class'.length), () => contentOf(entry));
  const usual = join(runtime, 'classlist');
  if (own.size < CLASSES.fewest || !isFile(usual)) return undefined;

  const ofRuntime = tryOrUndefined(() => runtimeClassReader(join(runtime, 'modules')));
  const main = withSlashes(
    mainClass ?? tryOrUndefined(() => opened[0] && manifestValue(opened[0], 'Main-Class')) ?? '',
  );
  const services = new Map(
    entries.flatMap((entry) => {
      const name = /^META-INF\/services\/(.+)/.exec(entry.name)?.[1];
      return name ? [[withSlashes(name), entry]] : [];
    }),
  );
  const wanted = new Set(own.has(main) ? [main] : [...own.keys()].reverse());
  const [names, lambdas]: [string[], string[]] = [[], []];
  for (const name of wanted) {
    const read = own.get(name) ?? (USUAL_IN_RUNTIME.test(name) ? ofRuntime?.get(name) : undefined);
    const file = read && tryOrUndefined(() => readClass(read()));
    if (!file) continue;
    if (names.push(name) === CLASSES.most) break;
    for (const each of file.pool.classNames()) wanted.add(each);
    if (!own.has(name)) continue;
    const service = services.get(name);
    const providers = tryOrUndefined(() => service && contentOf(service).toString().split(/\s+/)) ?? [];
    for (const each of [...providers, ...file.pool.strings()].map(withSlashes)) if (own.has(each)) wanted.add(each);
    lambdas.push(...(tryOrUndefined(() => lambdasOf(file)) ?? []));
  }
  const lines = [...names, ...lambdas].filter((line) => PLAIN_LINE.test(line));
  return `${readFileSync(usual, 'utf8')}${lines.join('\n')}\n`;
}

function withSlashes(name: string): string {
  return name.replaceAll('.', '/');
}

/** Without these lines, the JVM generates a class for each lambda at every start. */
function lambdasOf(file: ClassFile): string[] {
  const { pool } = file;
  const reader = attributeOf(file, 'BootstrapMethods');
  if (!reader) return [];
  const bootstraps = reader.list(() => [reader.number(), ...reader.list(() => reader.number())]);
  return pool.dynamicCalls().flatMap(({ bootstrap, name, descriptor }) => {
    const [factory = 0, erased = 0, target = 0, exact = 0] = bootstraps[bootstrap] ?? [];
    if (pool.handle(factory).name !== 'metafactory') return [];
    const body = pool.handle(target);
    const handle = `${HANDLE_KINDS[body.kind]} ${body.owner} ${body.name} ${body.descriptor}`;
    return `@lambda-proxy ${file.name} ${name} ${descriptor} ${pool.methodType(erased)} ${handle} ${pool.methodType(exact)}`;
  });
}
