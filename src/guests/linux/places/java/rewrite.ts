// Chooses the methods of a class path that count, and gives them probes.
import { posix } from 'node:path';
import { grouped } from '../../../../core/kernel/count.js';
import { groupBy } from '../../../../core/kernel/maps.js';
import { lockName } from '../../../../core/ports/function-names.js';
import type { CodeFunction } from '../../../function-watch.js';
import { limitFunctions } from '../places.js';
import { lineOf, type Method, methodsOf } from './bytecode.js';
import { ACCESS, type ClassFile, type Member, readClass, sourceOf, writeClass } from './class-file.js';
import { type FoundFile, openCodeFile, type StoredClass } from './class-path.js';
import { isGeneratedClass, isGeneratedMethod } from './generated.js';
import { SPIN_WAIT, withProbes } from './insert-probes.js';
import { LockFinder } from './locks.js';
import { decodePoolText, functionOf, moduleNameOf } from './names.js';
import { type ChosenClass, type ClassFilter, chooseClasses, isNamedExactlyBy } from './own-classes.js';
import { MAX_PROBES, type ProbeList } from './probe-places.js';
import { defaultSerialIds } from './serialization.js';

/** Further failures mostly have the same cause. */
const MOST_FAILURES = 3;

export interface InstrumentedClasses extends ProbeList {
  /** The contents of the files that have changed, by their paths. */
  readonly copies: ReadonlyMap<string, Buffer>;
  /** The named modules that have changed, and must be allowed to call the probes. */
  readonly modules: readonly string[];
}

interface Parsed extends ChosenClass {
  readonly file: ClassFile;
  readonly methods: readonly Method[];
}

/** What cannot be rewritten stays as it is, and is named in `limits`. The default main class is that of the first jar. */
export function instrumentClasses(files: readonly FoundFile[], choice: ClassFilter): InstrumentedClasses {
  return new Rewriter(choice).rewrite(files);
}

class Rewriter {
  private readonly probes: CodeFunction[][] = [];
  private readonly changed = new Map<StoredClass, Buffer>();
  private readonly limits: string[] = [];
  private readonly failures: string[] = [];

  constructor(private readonly choice: ClassFilter) {}

  rewrite(found: readonly FoundFile[]): InstrumentedClasses {
    const files = found.map((each) => this.trying(posix.basename(each.path), () => openCodeFile(each)));
    const all = files.flatMap((file) => file?.classes ?? []).filter(({ name }) => !name.endsWith('-info'));
    const { mainClass = files[0]?.mainClass, packages } = this.choice;
    const selection = chooseClasses(all, { mainClass, packages });
    this.limits.push(...selection.limits);
    const classes = this.parse(selection.chosen);
    const locks = new LockFinder(
      classes.map(({ file }) => file),
      classes.flatMap(({ methods }) => methods),
      defaultSerialIds(all),
    );
    for (const [parsed, methods] of this.countedIn(classes))
      this.trying(parsed.stored.name, () => this.probeClass(parsed, methods, locks));
    for (const stored of all) this.trying(stored.name, () => this.redirectSpins(stored));
    this.unsignSharedPackages(all.filter(({ isSigned }) => isSigned));
    const copies = new Map(
      found.flatMap(({ path }, at) => {
        const copy = files[at]?.with(this.changed);
        return copy ? [[path, copy] as const] : [];
      }),
    );
    const changedModules = new Set(found.flatMap(({ path, module }) => (module && copies.has(path) ? module : [])));
    const modules = files
      .flatMap((file, at) => (file && changedModules.has(found[at]?.module ?? '') ? file.classes : []))
      .filter(({ name }) => name === 'module-info')
      .flatMap((info) => this.trying(info.name, () => moduleNameOf(readClass(info.read()))) ?? []);
    const limits = [...this.limits, ...new Set(this.failures.slice(0, MOST_FAILURES))];
    return { probes: this.probes, limits, copies, modules };
  }

  /** Leaves out generated classes, and those that the JVM would not find because they lie in the wrong folder. */
  private parse(chosen: readonly ChosenClass[]): Parsed[] {
    const generated = new Set<string>();
    const read = chosen.flatMap((each) => {
      const { stored } = each;
      const parse = (): Parsed[] => {
        const file = readClass(stored.read());
        const isWanted = this.choice.packages?.some((part) => isNamedExactlyBy(part, stored));
        if (!isWanted && isGeneratedClass(file)) generated.add(sourceOf(file));
        return generated.has(sourceOf(file)) || decodePoolText(file.name) !== stored.name
          ? []
          : [{ ...each, file, methods: methodsOf(file) }];
      };
      return this.trying(stored.name, parse) ?? [];
    });
    return read.filter(({ file }) => !generated.has(sourceOf(file)));
  }

  private countedIn(classes: readonly Parsed[]): (readonly [Parsed, Method[]])[] {
    const written = classes.flatMap((parsed) => {
      const methods = this.trying(parsed.stored.name, () => parsed.methods.filter((each) => !isGeneratedMethod(each)));
      return (methods ?? []).map((method) => ({ parsed, method, name: `${parsed.stored.name}.${method.member.name}` }));
    });
    const own = written.filter(({ parsed }) => parsed.isOwn);
    const others = written.filter(({ parsed }) => !parsed.isOwn);
    // A large library must not displace the user's code.
    const parts = [own, others].map((all) =>
      this.choice.packages ? { chosen: all, limits: [] } : limitFunctions(all, 'The class path'),
    );
    this.limits.push(...new Set(parts.flatMap(({ limits }) => limits)));
    const byClass = groupBy(
      parts.flatMap(({ chosen }) => chosen),
      ({ parsed }) => parsed,
    );
    return [...byClass].map(([parsed, all]) => [parsed, all.map(({ method }) => method)]);
  }

  private probeClass({ stored, file, isOwn }: Parsed, methods: readonly Method[], locks: LockFinder): void {
    const probed = new Map<Member, Member | undefined>();
    for (const method of methods) {
      const own = { ...functionOf(method), isOwn };
      probed.set(
        method.member,
        this.trying(own.name, () => this.probeMethod(method, own, locks)),
      );
    }
    this.changed.set(stored, writeClass({ ...file, methods: file.methods.map((each) => probed.get(each) ?? each) }));
  }

  /** The monitor of a synchronized method is its first lock, and shares the entry's probe. */
  private probeMethod(method: Method, own: CodeFunction, locks: LockFinder): Member {
    const entry = this.probes.length;
    const offsets = locks.in(method);
    const movesMonitor = locks.canMoveMonitor(method);
    const lockAt = (at: number, lock: number): CodeFunction => ({
      ...own,
      name: lockName(own.name, lock),
      line: lineOf(method.code, at),
      isListed: false,
    });
    const atEntry = method.member.access & ACCESS.synchronized ? [own, lockAt(0, 1)] : [own];
    this.probes.push(atEntry, ...offsets.map((at, index) => [lockAt(at, atEntry.length + index)]));
    if (this.probes.length > MAX_PROBES)
      throw new RangeError(`\`packages\` must choose at most ${grouped(MAX_PROBES)} methods and locks`);
    return withProbes(method, {
      entry,
      before: new Map(offsets.map((at, index) => [at, entry + 1 + index])),
      movesMonitor,
    });
  }

  /** Also in libraries that do not count, because any spinning thread holds up its node. */
  private redirectSpins(stored: StoredClass): void {
    const bytes = this.changed.get(stored) ?? stored.read();
    const file = bytes.includes(SPIN_WAIT.name) ? readClass(bytes) : undefined;
    if (file?.pool.redirect({ ...SPIN_WAIT, owner: 'java/lang/Thread' }, SPIN_WAIT))
      this.changed.set(stored, writeClass(file));
  }

  /** A copy loses its signature, and the JVM wants the same signers in all jars of a package. So those are copied too. */
  private unsignSharedPackages(signed: readonly StoredClass[]): void {
    const jars = new Set(signed.filter((each) => this.changed.has(each)).map(({ jar }) => jar));
    for (const jar of jars) {
      const packages = new Set(signed.filter((each) => each.jar === jar).map(({ name }) => posix.dirname(name)));
      for (const stored of signed) {
        if (jars.has(stored.jar) || !packages.has(posix.dirname(stored.name))) continue;
        this.trying(stored.name, () => this.changed.set(stored, stored.read()));
        jars.add(stored.jar);
      }
    }
  }

  /** If the code is malformed or too large, notes that, and takes back the probes that `work` has added. */
  private trying<Result>(name: string, work: () => Result): Result | undefined {
    const { length } = this.probes;
    try {
      return work();
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      // Node's own errors have a code, and speak of offsets.
      const why = 'code' in error ? 'it is malformed or too large' : error.message;
      this.failures.push(`Assay cannot see into ${name}, because ${why}.`);
      this.probes.length = length;
      return undefined;
    }
  }
}
