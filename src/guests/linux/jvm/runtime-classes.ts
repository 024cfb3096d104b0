// Reads the JDK's own classes from `lib/modules`. OpenJDK describes the format in `imageFile.hpp`.
import { readPart } from '../../../core/reading/files.js';

const MAGIC = 0xcafedada;
const HEAD = { count: 16, locationBytes: 20, textBytes: 24, bytes: 28 } as const;

/** The attributes of an entry. The first three are offsets of texts. */
const ATTRIBUTE = { folder: 2, name: 3, extension: 4, offset: 5, packedSize: 6, size: 7 } as const;

/** A function that reads each class, by its name with slashes. Compressed classes are left out. */
export function runtimeClassReader(modules: string): Map<string, () => Buffer> {
  const classes = new Map<string, () => Buffer>();
  const head = readPart(modules, 0, HEAD.bytes);
  if (head.readUInt32LE(0) !== MAGIC) return classes;
  const tableBytes = 4 * head.readUInt32LE(HEAD.count);
  const locations = HEAD.bytes + 2 * tableBytes;
  const texts = locations + head.readUInt32LE(HEAD.locationBytes);
  const index = readPart(modules, 0, texts + head.readUInt32LE(HEAD.textBytes));
  for (let at = locations - tableBytes; at < locations; at += 4) {
    const values = attributesAt(index, locations + index.readUInt32LE(at));
    const value = (name: keyof typeof ATTRIBUTE): number => values[ATTRIBUTE[name]] ?? 0;
    const text = (name: keyof typeof ATTRIBUTE): string =>
      index.toString('latin1', texts + value(name), index.indexOf(0, texts + value(name)));
    if (text('extension') === 'class' && value('packedSize') === 0)
      classes.set(`${text('folder')}/${text('name')}`, () =>
        readPart(modules, index.length + value('offset'), value('size')),
      );
  }
  return classes;
}

/** Each begins with five bits for its kind, and three for its length. The kind 0 ends the list. */
function attributesAt(index: Buffer, start: number): number[] {
  const values: number[] = [];
  for (let at = start, first = index.readUInt8(at); first >> 3 !== 0; first = index.readUInt8(at)) {
    const length = (first & 7) + 1;
    values[first >> 3] = index.readUIntBE(at + 1, length);
    at += 1 + length;
  }
  return values;
}
