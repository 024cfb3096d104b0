// How earlier releases named crashes. Stored schedules and known failures use these names, so the patterns must not change.
import { isBadAccess, lacksReason, recoveredPanicIn, signalOf } from '../../../core/history/crash-words.js';
import { isOwnCaller, ownFrameIn } from '../../../core/history/stack-frames.js';
import { briefSignatureOf, type Crash, crashWordsOf, messageOf } from './brief-crash-signature.js';
import { crashSignatureOf, isOfUnknownCause } from './crash-signature.js';
import { panicSignatureOf } from './panic-signature.js';

const FRAMES: readonly { readonly line: RegExp; readonly isReversed?: boolean }[] = [
  { line: /^ {2}File ".*", line \d+, in (\S+)$/, isReversed: true },
  { line: /^thread '.* panicked at (?:'.*', )?(?:.*\/)?([^/:]+):\d+:\d+:?$/ },
  { line: /^\S.*:\d+: (?:.* )??([\w:]+)(?:\(.*)?: Assertion / },
  { line: /^Assertion failed: .+ \(.+: (\w+): \d+\)$/ },
  { line: /^(?:[\w.~%-]+\/)*([\w%-]+\.\S+?)\([^()]*\)$/ },
  { line: /^\s+at (?:async |new )?([\w$.<>]+) ?\(/ },
];
const MESSENGERS = /^runtime\.|^zap(core)?\.|(^|\.)([Pp]anic|[Ff]atal|[Mm]ust|assert|abort)(f|ln|w)?$/;
const NATIVE_FRAME = /^at ([^(]+).* \((?!libc[.-]|libstdc\+\+|libgcc|ld-)\S+\+0x[\da-f]+\)$/;

/**
 * The earlier names of a crash, without those that it shared with the crashes of other functions. The empty text stands
 * for a crash that had no name.
 */
export function formerSignaturesOf(crash: Crash): string[] {
  const frame = ownFrameIn(crash.log);
  const ofReport = functionOf(crash);
  const natives = crash.log.flatMap((line) => NATIVE_FRAME.exec(line)?.[1] ?? []);
  const name = ofReport ?? natives.find((each) => !/^(std|__gnu_cxx)::/.test(each)) ?? natives[0];
  const full =
    name === undefined || crash.reason === undefined ? [] : [[name, messageOf(crash)].filter(Boolean).join(': ')];
  const brief = crash.reason === undefined ? crashWordsOf(crash) : (ofReport ?? crashWordsOf(crash));
  const hasFunction = frame !== undefined && !frame.includes('+0x');
  const isOnlySignal = !/^(SIGABRT)?$/.test(signalOf(crash) ?? '') || crash.reason?.startsWith('it trapped: ') === true;
  const isShared = ofReport === undefined ? isOnlySignal || brief === 'it was killed by SIGABRT' : ofReport !== frame;
  if (hasFunction && /Check failed: |^it left a rejection/.test(crash.reason ?? ''))
    full.push(`${frame}: ${messageOf(crash)}`);
  // A fatal line of glog went unnoticed if its date had a year.
  if (/^F\d{8} /.test(crash.log[0] ?? '')) full.push(hasFunction ? `${frame}: SIGABRT` : 'SIGABRT');
  // A frame without a symbol was taken for the last words before an abort.
  if (!hasFunction && /\(unknown\)\nwas killed by SIGABRT$/m.test(crash.log.join('\n'))) full.push('unknown');
  // The second is its name in a build without debug information.
  full.push(briefSignatureOf(crash) ?? '', panicSignatureOf({ ...crash, functions: {} }) ?? '');
  full.push(panicSignatureOf(crash) ?? '');
  // Its name outside the simulator, and in a build without debug information.
  const plain = [crash, { ...crash, functions: {} }].map((each) => crashSignatureOf({ ...each, callers: [] }));
  full.push(...plain.filter((each) => !isOfUnknownCause(each)));
  // A stack was named by offsets.
  full.push(crashSignatureOf(crash, { withOffsets: true }));
  // The simulator used to find a caller in the C library only by its frame pointer.
  if (isBadAccess(crash) && crash.callers?.slice(0, 2).every((each) => !isOwnCaller(each)))
    full.push(signalOf(crash) ?? '');
  // An exit after a logged panic was named by its last line.
  if (
    crash.exitCode !== undefined &&
    crash.reason === `panic: ${recoveredPanicIn(crash.log[0] ?? '')}` &&
    crash.reason !== crash.log[0]
  )
    full.push(crashWordsOf({ log: crash.log }) ?? '');
  // So was an exit after a report of Erlang.
  if (crash.exitCode !== undefined && crash.complaint?.length && !lacksReason(crash))
    full.push(panicSignatureOf({ log: crash.log, exitCode: crash.exitCode }) ?? '');
  const place = crashSignatureOf(crash);
  return [...new Set(hasFunction && isShared ? full : [...full, brief ?? ''])].filter((each) => each !== place);
}

function functionOf({ log }: Crash): string | undefined {
  for (const { line, isReversed } of FRAMES) {
    const names = log.flatMap((text) => line.exec(text)?.[1] ?? []);
    const name = (isReversed ? names.reverse() : names).find((each) => !MESSENGERS.test(each));
    if (name !== undefined) return name.replace(/\(\*?(\w+)\)/, '$1');
  }
  return undefined;
}
