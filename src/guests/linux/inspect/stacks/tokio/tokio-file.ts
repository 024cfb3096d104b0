// What the debug information of a program tells about its tasks and futures.
import { tryOrUndefined } from '../../../../../core/kernel/thrown.js';
import { hostPathOf } from '../../../launch.js';
import type { AddressRange } from '../../../places/body.js';
import { DwarfTree, type TreeEntry } from '../../../places/dwarf-tree.js';
import { DW_AT, DW_TAG, rangesOf } from '../../../places/dwarf-units.js';
import { sectionsOf } from '../../../places/dwarf-values.js';
import { Elf } from '../../../places/elf.js';
import { mentionedSources } from '../../../places/native-code.js';
import { isConsensusName, originOfSource } from '../../../places/own-code.js';
import { POLL_SUFFIX } from '../../../places/rust/async-functions.js';
import { debugFileOf, demangler, symbolBodies } from '../../../places/symbols.js';
import type { LiveProcess } from '../../programs.js';
import { codeOwnerOf, type Frame } from '../stack.js';

/** tokio compiles `raw::poll<T, S>` for each type of task, whose memory is a `core::Cell<T, S>`. */
const TASK = { poll: /5tokio7runtime4task3raw4poll/, cell: 'tokio::runtime::task::core::Cell' } as const;
/** Its panics name this source, even in a stripped file. */
const SOURCE = 'src/runtime/task/state.rs';
const OPERATION = { address: 0x03, indexedAddress: 0xa1 } as const;
const INDEXED_ADDRESS_FORM = 0x1b;

/** What all processes of one executable share. Addresses are those in the file. */
export interface TokioBinaryInfo {
  readonly elf: Elf;
  /** The functions that poll a task. Empty if the file is stripped. */
  readonly polls: ReadonlySet<number>;
  /** Undefined if the debug information cannot be read. */
  readonly types: RustTypes | undefined;
}

/** Undefined unless the program has tokio's runtime. */
export function tokioBinaryInfoOf({ executable, inspector }: LiveProcess): TokioBinaryInfo | undefined {
  const elf = Elf.open(executable?.onMachine ?? '');
  if (!executable || !elf?.bytesOf('.rodata').includes(SOURCE)) return undefined;
  const debug = debugFileOf(elf, executable.path, (path) => hostPathOf(inspector.native.launch, path)) ?? elf;
  const polls = symbolBodies(debug).flatMap(({ name, address }) => (TASK.poll.test(name) ? address : []));
  return {
    elf,
    polls: new Set(polls),
    types: tryOrUndefined(() => new RustTypes(new DwarfTree(sectionsOf(debug)), mentionedSources(elf))),
  };
}

export class RustTypes {
  /** The source of `main`. */
  private main: string | undefined;
  /** By the offset of a structure. */
  private readonly scopes = new Map<number, string>();
  /** The offsets of the structures that have their fields, by scope and name. */
  private readonly definitions = new Map<string, number>();
  /** By address. */
  private readonly vtables = new Map<number, TreeEntry>();
  private readonly functions: { readonly range: AddressRange; readonly offset: number }[] = [];
  /** By the path of a future's type, the symbol of the function that polls it. */
  private readonly symbols = new Map<string, string>();
  private readonly consensusLibraries = new Set<string>();
  private readonly demangled: (symbol: string) => string;

  /** @param sources some of the program and of each library */
  constructor(
    private readonly tree: DwarfTree,
    sources: readonly string[],
  ) {
    tree.visit((entry, scope) => {
      if (entry.tag === DW_TAG.subprogram) this.addFunction(entry, scope);
      if (entry.tag === DW_TAG.variable && entry.name.endsWith('{vtable}')) this.vtables.set(addressOf(entry), entry);
      if (entry.tag !== DW_TAG.structure) return;
      this.scopes.set(entry.offset, scope);
      if (!entry.values.has(DW_AT.isDeclaration)) this.definitions.set(scope + entry.name, entry.offset);
    });
    this.demangled = demangler(this.symbols.values());
    for (const origin of sources.map((source) => originOfSource(source)))
      if (typeof origin !== 'string' && isConsensusName(origin.part)) this.consensusLibraries.add(origin.library);
  }

  /** As for coverage, each source of a library for consensus counts as the program's. */
  ownerOf(source: string): Frame['owner'] {
    const origin = originOfSource(source, this.main);
    return typeof origin !== 'string' && this.consensusLibraries.has(origin.library) ? 'program' : codeOwnerOf(origin);
  }

  functionAt(address: number): TreeEntry | undefined {
    const found = this.functions.find(({ range: [from, to] }) => from <= address && address < to);
    return found && this.tree.at(found.offset);
  }

  /** Code that is inlined from another unit only names its types. */
  typeOf(entry: TreeEntry | undefined, attribute: number = DW_AT.type): TreeEntry | undefined {
    const type = entry?.follow(attribute);
    return (type?.values.has(DW_AT.isDeclaration) && this.named(`${this.scopes.get(type.offset)}${type.name}`)) || type;
  }

  /** The type of the tasks that this function polls. */
  cellOf(poll: TreeEntry): TreeEntry | undefined {
    return this.named(poll.declaration.name.replace(/^poll/, TASK.cell));
  }

  /** The real type behind a `dyn`. */
  typeWithVtable(address: number): TreeEntry | undefined {
    return this.typeOf(this.typeOf(this.vtables.get(address)), DW_AT.containingType);
  }

  /** Without the arguments of a generic type. */
  pathOf(type: TreeEntry): string {
    return (this.scopes.get(type.offset) ?? '') + type.name.replace(/<.*/, '');
  }

  /** The name of the `async fn` or block whose future has this path. Only its symbol has the type of a method. */
  functionOf(path: string): string {
    const symbol = this.symbols.get(path);
    if (symbol === undefined) return path.replace(/::\{async_fn(_env)?#0\}/g, '');
    return path.endsWith('{async_fn_env#0}') ? this.demangled(symbol).replace(POLL_SUFFIX, '') : this.demangled(symbol);
  }

  private named(name: string): TreeEntry | undefined {
    const offset = this.definitions.get(name);
    return offset === undefined ? undefined : this.tree.at(offset);
  }

  private addFunction(entry: TreeEntry, scope: string): void {
    const { name, offset } = entry;
    const [range] = rangesOf(entry);
    // A function that the linker has dropped begins at 0.
    if (range?.[0]) this.functions.push({ range, offset });
    if (name === 'main' && /^\w+::$/.test(scope)) this.main = entry.source.file;
    const symbol = name.startsWith('{async_') && entry.text(DW_AT.linkageName);
    if (symbol) this.symbols.set(scope + name.replace(/<.*/, '').replace('#', '_env#'), symbol);
  }
}

/** 0 if the variable has none. */
function addressOf(variable: TreeEntry): number {
  const location = variable.expression(DW_AT.location);
  const operation = location?.fixed(1);
  if (location && operation === OPERATION.indexedAddress)
    return variable.unit.address({ form: INDEXED_ADDRESS_FORM, number: location.varying() }) ?? 0;
  return location && operation === OPERATION.address ? location.fixed(8) : 0;
}
