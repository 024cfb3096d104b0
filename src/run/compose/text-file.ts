import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { readText } from '../../core/reading/read-text.js';

/** The characters from 0x80 to 0x9f, in which Windows-1252 differs from Latin-1. Node's decoder gets them wrong. */
const WINDOWS = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

/**
 * Reads a file of Compose, with plain line ends. One that is not Unicode is read as Windows-1252.
 *
 * @throws AssayError `bad-file`
 */
export function readComposeText(path: string, onWarning: (text: string) => void): string {
  let text = readText(path);
  const bytes = text.includes('\ufffd') ? readFileSync(path) : undefined;
  if (bytes && !isUtf8(bytes)) {
    text = bytes.toString('latin1').replace(/[\x80-\x9f]/g, (sign) => WINDOWS.charAt(sign.charCodeAt(0) - 0x80));
    onWarning(`the encoding of ${path}: it is not UTF-8, and was read as Windows-1252`);
  }
  return text.replace(/\r\n?/g, '\n');
}
