// Reads and writes class files (JVMS §4). What Assay does not change stays as bytes.
import { isDeepStrictEqual } from 'node:util';
import { getOrAdd } from '../../../../core/kernel/maps.js';

/** That of Java 27. A newer class may have instructions or frames that this code would damage. */
const NEWEST_VERSION = 71;
const MAGIC = 0xcafebabe;

export const ACCESS = { public: 1, private: 2, static: 8, synchronized: 0x20, native: 0x100, synthetic: 0x1000 };

const TAG = { text: 1, long: 5, double: 6, class: 7, string: 8, method: 10, nameAndType: 12, dynamicCall: 18 } as const;

/** The bytes after each tag of a constant. A text has its own length. */
const CONSTANT_BYTES: readonly number[] = [0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2];

export interface Attribute {
  readonly name: string;
  readonly bytes: Buffer;
}

/** A field or a method. */
export interface Member {
  readonly access: number;
  readonly name: string;
  readonly descriptor: string;
  readonly attributes: readonly Attribute[];
}

export interface MethodReference extends Pick<Member, 'name' | 'descriptor'> {
  readonly owner: string;
}

export interface ClassFile {
  readonly minorVersion: number;
  readonly version: number;
  readonly pool: ConstantPool;
  readonly access: number;
  /** With slashes: `java/util/Map$Entry`. */
  readonly name: string;
  readonly parent: string;
  readonly interfaces: readonly string[];
  readonly fields: readonly Member[];
  readonly methods: readonly Member[];
  readonly attributes: readonly Attribute[];
}

/** Reads big-endian numbers in their order. It throws a `RangeError` at their end. */
export class Reader {
  at = 0;

  constructor(readonly bytes: Buffer) {}

  number(length: 1 | 2 | 4 = 2): number {
    this.at += length;
    return this.bytes.readUIntBE(this.at - length, length);
  }

  take(length: number): Buffer {
    this.at += length;
    if (this.at > this.bytes.length) throw new RangeError('it is cut off');
    return this.bytes.subarray(this.at - length, this.at);
  }

  /** A count, and as many items. */
  list<Item>(read: () => Item): Item[] {
    return Array.from({ length: this.number() }, read);
  }
}

/** Two bytes for each number. Throws a `RangeError` if one does not fit. */
export function encodeShorts(...numbers: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(2 * numbers.length);
  for (const [at, number] of numbers.entries()) bytes.writeUInt16BE(number, 2 * at);
  return bytes;
}

export function encodeList(items: readonly Buffer[]): Buffer {
  return Buffer.concat([encodeShorts(items.length), ...items]);
}

export function withLength(bytes: Buffer): Buffer {
  return Buffer.concat([encodeShorts(bytes.length >>> 16, bytes.length & 0xffff), bytes]);
}

/** Constants keep their indexes. A text has one character for each byte, so that it is written back as it was. */
export class ConstantPool {
  /** Each with its tag. */
  private readonly constants: string[] = [''];
  private indexes: Map<string, number> | undefined;

  constructor(reader?: Reader) {
    for (const count = reader?.number() ?? 0; reader && this.constants.length < count; ) {
      const from = reader.at;
      const tag = reader.number(1);
      if (tag !== TAG.text && !CONSTANT_BYTES[tag])
        throw new RangeError(`it has a constant of the unknown kind ${tag}`);
      const length = CONSTANT_BYTES[tag] || reader.number();
      reader.at += length;
      this.constants.push(reader.bytes.toString('latin1', from, reader.at));
      if (tag === TAG.long || tag === TAG.double) this.constants.push('');
    }
  }

  text(index: number): string {
    return this.constants[index]?.slice(3) ?? '';
  }

  className(index: number): string {
    return this.text(this.link(index, 0));
  }

  classNames(): string[] {
    return this.indexesOf(TAG.class).map((index) => this.className(index));
  }

  strings(): string[] {
    return this.indexesOf(TAG.string).map((index) => this.text(this.link(index, 0)));
  }

  /** What each `invokedynamic` calls, with its place in the attribute `BootstrapMethods`. */
  dynamicCalls(): (Pick<Member, 'name' | 'descriptor'> & { readonly bootstrap: number })[] {
    return this.indexesOf(TAG.dynamicCall).map((index) => ({ ...this.method(index), bootstrap: this.link(index, 0) }));
  }

  handle(index: number): MethodReference & { readonly kind: number } {
    const bytes = Buffer.from(this.constants[index] ?? '', 'latin1');
    return { ...this.method(bytes.readUInt16BE(2)), kind: bytes.readUInt8(1) };
  }

  methodType(index: number): string {
    return this.text(this.link(index, 0));
  }

  method(index: number): MethodReference {
    const nameAndType = this.link(index, 1);
    return {
      owner: this.className(this.link(index, 0)),
      name: this.text(this.link(nameAndType, 0)),
      descriptor: this.text(this.link(nameAndType, 1)),
    };
  }

  addText(text: string): number {
    return this.add(TAG.text, [text.length], text);
  }

  addClass(name: string): number {
    return this.add(TAG.class, [this.addText(name)]);
  }

  addMethod({ owner, name, descriptor }: MethodReference): number {
    const nameAndType = this.add(TAG.nameAndType, [this.addText(name), this.addText(descriptor)]);
    return this.add(TAG.method, [this.addClass(owner), nameAndType]);
  }

  /** Lets all calls of one method lead to another. False if there are none. */
  redirect(from: MethodReference, to: MethodReference): boolean {
    const index = this.constants.findIndex(
      (each, at) => each.charCodeAt(0) === TAG.method && isDeepStrictEqual(this.method(at), from),
    );
    if (index < 0) return false;
    this.constants[index] = this.constants[this.addMethod(to)] as string;
    this.indexes = undefined;
    return true;
  }

  toBytes(): Buffer {
    return Buffer.concat([encodeShorts(this.constants.length), Buffer.from(this.constants.join(''), 'latin1')]);
  }

  private indexesOf(tag: number): number[] {
    const found: number[] = [];
    for (let index = 1; index < this.constants.length; index++)
      if (this.constants[index]?.charCodeAt(0) === tag) found.push(index);
    return found;
  }

  /** The index of the first or second constant that this one refers to. */
  private link(index: number, which: 0 | 1): number {
    const constant = this.constants[index] ?? '';
    return (constant.charCodeAt(1 + 2 * which) << 8) | constant.charCodeAt(2 + 2 * which);
  }

  private add(tag: number, numbers: readonly number[], text = ''): number {
    let constant = String.fromCharCode(tag);
    for (const number of numbers) constant += String.fromCharCode(number >> 8, number & 0xff);
    constant += text;
    this.indexes ??= new Map(this.constants.map((each, index) => [each, index]));
    return getOrAdd(this.indexes, constant, () => this.constants.push(constant) - 1);
  }
}

/** @throws RangeError if the class is malformed or too new */
export function readClass(bytes: Buffer): ClassFile {
  const reader = new Reader(bytes);
  if (reader.number(4) !== MAGIC) throw new RangeError('it is not a class file');
  const [minorVersion, version] = [reader.number(), reader.number()];
  if (version > NEWEST_VERSION) throw new RangeError('it is compiled for a Java newer than 27');
  const pool = new ConstantPool(reader);
  const className = (): string => pool.className(reader.number());
  const member = (): Member => ({
    access: reader.number(),
    name: pool.text(reader.number()),
    descriptor: pool.text(reader.number()),
    attributes: readAttributes(reader, pool),
  });
  return {
    minorVersion,
    version,
    pool,
    access: reader.number(),
    name: className(),
    parent: className(),
    interfaces: reader.list(className),
    fields: reader.list(member),
    methods: reader.list(member),
    attributes: readAttributes(reader, pool),
  };
}

/** @throws RangeError if it has too many constants */
export function writeClass(file: ClassFile): Buffer {
  const { pool } = file;
  const member = ({ access, name, descriptor, attributes }: Member): Buffer =>
    Buffer.concat([
      encodeShorts(access, pool.addText(name), pool.addText(descriptor)),
      writeAttributes(attributes, pool),
    ]);
  // This comes first, because it may add constants.
  const rest = [
    encodeShorts(file.access, pool.addClass(file.name), pool.addClass(file.parent)),
    encodeList(file.interfaces.map((name) => encodeShorts(pool.addClass(name)))),
    encodeList(file.fields.map(member)),
    encodeList(file.methods.map(member)),
    writeAttributes(file.attributes, pool),
  ];
  return Buffer.concat([
    encodeShorts(MAGIC >>> 16, MAGIC & 0xffff, file.minorVersion, file.version),
    pool.toBytes(),
    ...rest,
  ]);
}

export function readAttributes(reader: Reader, pool: ConstantPool): Attribute[] {
  return reader.list(() => ({ name: pool.text(reader.number()), bytes: reader.take(reader.number(4)) }));
}

export function writeAttributes(attributes: readonly Attribute[], pool: ConstantPool): Buffer {
  return encodeList(
    attributes.map(({ name, bytes }) => Buffer.concat([encodeShorts(pool.addText(name)), withLength(bytes)])),
  );
}

export function attributeOf({ attributes }: Pick<Member, 'attributes'>, name: string): Reader | undefined {
  const found = attributes.find((each) => each.name === name);
  return found && new Reader(found.bytes);
}

/** `I` and `[Ljava/lang/String;` for `(I[Ljava/lang/String;)V`. */
export function parametersOf({ descriptor }: Member): string[] {
  return descriptor.slice(1, descriptor.lastIndexOf(')')).match(/\[*(L[^;]*;|.)/g) ?? [];
}

/** The class's source, under the folders of its package. */
export function sourceOf(file: ClassFile): string {
  const index = attributeOf(file, 'SourceFile')?.number();
  return index ? file.name.replace(/[^/]*$/, () => file.pool.text(index)) : `${file.name.split('$')[0]}.java`;
}
