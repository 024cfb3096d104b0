import { tryOrUndefined } from '../core/kernel/thrown.js';
import { readPart } from '../core/reading/files.js';
import { thisArchitecture } from './architecture.js';

/** Processor names, keyed by the `e_machine` field of an ELF header. */
const PROCESSORS: Readonly<Record<number, string>> = {
  3: 'x86 with 32 bits',
  40: 'Arm with 32 bits',
  62: 'x64',
  183: 'Arm (arm64)',
  243: 'RISC-V',
};

/** The first bytes of other systems' programs, in hexadecimal digits: Mach-O for one or several processors, and PE. */
const SYSTEMS: Readonly<Record<string, string>> = { cffaedfe: 'macOS', cafebabe: 'macOS', '4d5a': 'Windows' };

/**
 * Why a file is no program for Linux on this machine's architecture, in words that follow its name: "is built for macOS".
 * Undefined if it is one, a script, or unreadable: a binary can be executable without being readable.
 */
export function whyWrongPlatform(path: string, here = thisArchitecture()): string | undefined {
  const head = tryOrUndefined(() => Buffer.concat([readPart(path, 0, 20)], 20));
  if (head === undefined || head.toString('latin1', 0, 2) === '#!') return undefined;
  if (head.toString('latin1', 0, 4) !== '\x7fELF') {
    const [, system] = Object.entries(SYSTEMS).find(([magic]) => head.toString('hex').startsWith(magic)) ?? [];
    return system === undefined ? 'is not a Linux program' : `is built for ${system}`;
  }
  const machine = head.readUInt16LE(18);
  return here && machine !== here.elf ? `is built for ${PROCESSORS[machine] ?? 'another processor'}` : undefined;
}

/** The commands that build a program for Linux on this machine's architecture. */
export function adviceOnBuilding(here = thisArchitecture()): string {
  if (here === undefined) return 'Build it for Linux on this machine.';
  const { name, go, kernel } = here;
  return (
    `Build it for Linux on ${name}: \`GOOS=linux GOARCH=${go} go build\`, ` +
    `\`cargo build --target ${kernel}-unknown-linux-gnu\` or \`${kernel}-linux-gnu-gcc\`.`
  );
}
