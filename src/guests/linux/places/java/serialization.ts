// A default `serialVersionUID` depends on which methods are synchronized. It must stay, or else a node could not read
// the objects of a client without probes.
import { getOrAdd } from '../../../../core/kernel/maps.js';
import { tryOrUndefined } from '../../../../core/kernel/thrown.js';
import { type ClassFile, readClass } from './class-file.js';
import type { StoredClass } from './class-path.js';
import { decodePoolText } from './names.js';

/** The serializable types of the JDK that programs extend. */
const OF_RUNTIME = [
  /^java\/(io\/((Serial|External)izable|File)|lang\/Number|math\/Big\w+|rmi\/server\/\w*RemoteObject)$/,
  /^javax?\/.*(Exception|Error|Throwable|Permission)$/,
  /^java\/util\/((Array|Hash|Linked|Tree)\w+|BitSet|Date|EnumMap|EventObject|PriorityQueue|Properties|Random|Stack|Vector)$/,
  /^java\/util\/concurrent\/((ConcurrentHash|ConcurrentLinked|ConcurrentSkip|CopyOnWrite|\w+Blocking|atomic\/)\w+)$/,
];

/** Tells whether a class is serializable and declares no `serialVersionUID`. Its supertypes need not count. */
export function defaultSerialIds(all: readonly StoredClass[]): (file: ClassFile) => boolean {
  const byName = new Map(all.toReversed().map((stored) => [stored.name, stored]));
  const known = new Map<string, readonly string[]>();
  const supertypesOf = (name: string): readonly string[] =>
    getOrAdd(known, name, () => {
      const stored = byName.get(decodePoolText(name));
      const file = stored && tryOrUndefined(() => readClass(stored.read()));
      return file ? [file.parent, ...file.interfaces] : [];
    });
  return ({ parent, interfaces, fields }) => {
    if (fields.some(({ name }) => name === 'serialVersionUID')) return false;
    const lineage = new Set([parent, ...interfaces]);
    for (const name of lineage) for (const above of supertypesOf(name)) lineage.add(above);
    return [...lineage].some((name) => OF_RUNTIME.some((types) => types.test(name)));
  };
}
