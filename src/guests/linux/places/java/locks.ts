// Where methods take locks.
import { getOrAdd } from '../../../../core/kernel/maps.js';
import { type Instruction, type Method, OPCODE } from './bytecode.js';
import { ACCESS, type ClassFile, type MethodReference } from './class-file.js';

/** `ReadWriteLock.readLock` only returns a lock, whereas that of a `StampedLock` takes it. */
const LOCKS =
  /^java\/util\/concurrent\/(locks\/[\w$]+\.(lock|lockInterruptibly|tryLock)|locks\/StampedLock\.((read|write)Lock\w*|try(Read|Write|ConvertToWrite)Lock)|Semaphore\.(acquire\w*|tryAcquire))$/;

/** What machine code would show as a compare-and-swap or a lock: the JDK itself has no probes. */
const ATOMIC_WRITES = /^java\/util\/concurrent\/atomic\/Atomic\w+\.(set|lazySet|\w+And[A-Z]\w+)$/;
const SHARED_COLLECTION = /^java\/util\/concurrent\/(Concurrent|CopyOnWrite|\w*Blocking)[\w$]+$/;
const ANY_COLLECTION = /^java\/util\/(Sorted|Navigable)?(Map|Set|Queue|Deque)$/;
const QUEUE = /(Queue|Deque)$/;
const ACCESSES = /^(get|contains|put|remove|replace|compute|merge|clear|add|offer|poll)/;

/** A call counts as a lock if the callee takes one within its first `bytes`, through at most `calls` calls in all. */
const WRAPPER = { bytes: 24, calls: 2 } as const;

/** The first version of class files in which a class can be a constant. */
const JAVA_5 = 49;

/** Finds the locks in the classes that count. */
export class LockFinder {
  private readonly classes: ReadonlyMap<string, ClassFile>;
  private readonly lineages = new Map<string, readonly string[]>();
  private readonly collections = new Map<ClassFile, readonly string[]>();
  /** The methods that begin with a lock, and those that they override. */
  private readonly wrappers = new Set<string>();

  constructor(
    files: readonly ClassFile[],
    methods: readonly Method[],
    private readonly hasDefaultSerialId: (file: ClassFile) => boolean,
  ) {
    this.classes = new Map(files.map((file) => [file.name, file]));
    for (let calls = 0; calls < WRAPPER.calls; calls++) {
      for (const { file, member } of methods.filter((each) => this.beginsWithLock(each))) {
        const owners = member.name === '<init>' ? [file.name] : this.lineageOf(file.name);
        for (const owner of owners) this.wrappers.add(`${owner}.${member.name}${member.descriptor}`);
      }
    }
  }

  /** The offsets of the instructions that take a lock. */
  in(method: Method): number[] {
    return method.code.instructions
      .filter((each) => this.isLock(method, each) || this.isAtomic(method, each))
      .map(({ at }) => at);
  }

  /** Whether the method is synchronized, and can do without that modifier. */
  canMoveMonitor({ file, member }: Method): boolean {
    return Boolean(member.access & ACCESS.synchronized) && file.version >= JAVA_5 && !this.hasDefaultSerialId(file);
  }

  private beginsWithLock(method: Method): boolean {
    if (method.member.access & ACCESS.synchronized) return true;
    return method.code.instructions.some((each) => each.at < WRAPPER.bytes && this.isLock(method, each));
  }

  private isLock(method: Method, instruction: Instruction): boolean {
    const callee = calleeOf(method, instruction);
    if (!callee) return instruction.opcode === OPCODE.monitorenter;
    const { name, descriptor } = callee;
    const lineage = this.lineageOf(callee.owner);
    const declarer = lineage.find((owner) =>
      this.classes.get(owner)?.methods.some((each) => each.name === name && each.descriptor === descriptor),
    );
    if (declarer && this.wrappers.has(`${declarer}.${name}${descriptor}`)) return true;
    return lineage.some((owner) => LOCKS.test(`${owner}.${name}`));
  }

  private isAtomic(method: Method, instruction: Instruction): boolean {
    const callee = calleeOf(method, instruction);
    if (!callee?.owner.startsWith('java/util/')) return false;
    const { owner, name } = callee;
    const isShared = SHARED_COLLECTION.test(owner) || (ANY_COLLECTION.test(owner) && this.mayShare(method.file, owner));
    return isShared ? ACCESSES.test(name) : ATOMIC_WRITES.test(`${owner}.${name}`);
  }

  /** A field of the type `Map` may hold a `ConcurrentHashMap`, if its class mentions one. */
  private mayShare(file: ClassFile, type: string): boolean {
    const mentioned = getOrAdd(this.collections, file, () =>
      file.pool.classNames().filter((name) => SHARED_COLLECTION.test(name)),
    );
    return mentioned.some((name) => QUEUE.test(name) === QUEUE.test(type));
  }

  /** The class and its supertypes, the nearest first, up to those that do not count. */
  private lineageOf(name: string): readonly string[] {
    return getOrAdd(this.lineages, name, () => {
      const all = new Set([name]);
      for (const each of all) {
        const file = this.classes.get(each);
        for (const above of file ? [file.parent, ...file.interfaces] : []) all.add(above);
      }
      return [...all];
    });
  }
}

function calleeOf({ file, code }: Method, { at, opcode }: Instruction): MethodReference | undefined {
  const isCall = OPCODE.invokevirtual <= opcode && opcode <= OPCODE.invokeinterface;
  return isCall ? file.pool.method(code.bytes.readUInt16BE(at + 1)) : undefined;
}
