// How gdb's remote protocol writes numbers and bytes.

export function hex(value: number, digits = 1): string {
  return value.toString(16).padStart(digits, '0');
}

export function parseHexNumber(digits: string | undefined): number {
  return Number.parseInt(digits ?? '', 16);
}

export function hexOfText(text: string): string {
  return Buffer.from(text).toString('hex');
}

export function parseHexBytes(digits = ''): Buffer {
  return Buffer.from(digits, 'hex');
}

/** The number in up to eight bytes of memory or of a register. */
export function readWord(bytes: Uint8Array): bigint {
  return bytes.subarray(0, 8).reduceRight((all, byte) => (all << 8n) | BigInt(byte), 0n);
}
