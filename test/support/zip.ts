import { crc32, deflateRawSync } from 'node:zlib';

/** A zip of these files, by their names. */
export function zipOf(files: Readonly<Record<string, string | Buffer>>): Buffer {
  const [entries, listing]: [Buffer[], Buffer[]] = [[], []];
  for (const [name, given] of Object.entries(files)) {
    const [path, content, packed] = [Buffer.from(name), Buffer.from(given), deflateRawSync(given)];
    const shared = [
      numbers(2, 20, 0, 8, 0, 0),
      numbers(4, crc32(content), packed.length, content.length),
      numbers(2, path.length, 0),
    ];
    const offset = Buffer.concat(entries).length;
    entries.push(numbers(4, 0x04034b50), ...shared, path, packed);
    listing.push(numbers(4, 0x02014b50), numbers(2, 20), ...shared, numbers(2, 0, 0, 0), numbers(4, 0, offset), path);
  }
  const [body, table, { length }] = [Buffer.concat(entries), Buffer.concat(listing), Object.keys(files)];
  return Buffer.concat([
    body,
    table,
    numbers(4, 0x06054b50),
    numbers(2, 0, 0, length, length),
    numbers(4, table.length, body.length),
    numbers(2, 0),
  ]);
}

function numbers(width: number, ...values: number[]): Buffer {
  const bytes = Buffer.alloc(width * values.length);
  for (const [at, value] of values.entries()) bytes.writeUIntLE(value, at * width, width);
  return bytes;
}
