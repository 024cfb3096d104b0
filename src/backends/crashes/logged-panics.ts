// A panic that has passed through a logger has a prefix, or stands inside JSON or logfmt. This file restores the lines
// that the runtime would have printed, so that `findPanics` needs only one pattern for each runtime.
import { readLogLine } from '../../core/kernel/log-lines.js';
import { deadThreadIn, withThreadHeading } from './dead-threads.js';
import { isFatalLine, mayBePanic } from './find-panics.js';

/** A quick test, which nearly all lines fail. */
const HINT = /panic|Panic|PANIC|xception in thread|ncaught|nhandled|died|Sanitizer: |DATA RACE|runtime error: /;

/** Where a runtime's words may begin within a line. */
const HEADING =
  /http2?: panic serving |(thread '[^']*' (\(\d+\) )?)?panicked at |Exception in thread |(==\d+==\s*)?(WARNING|ERROR): (\w+Sanitizer: |DATA RACE)|\S+:\d+:\d+: runtime error: /;

/** A logger's prefix ends in a sign, a number or a level, and a sentence that quotes a panic does not. */
const PREFIX = /(^|[\]):|>\d-]\s+|\]|\t|\b(ERRO?R?|FATAL|CRIT\w*|WARN\w*|PANIC) +)$/;

/** The name of a thread or logger may follow a bracket or the level of an error. After `INFO`, a word begins a sentence. */
const NAMED_PREFIX =
  /^(?!.*\b(INFO|DEBUG|TRACE|info|debug|trace)\b).*(\]|\b(ERRO?R?|FATAL|CRIT\w*|PANIC)( +\S*\d)?) +[\w-]+ $/;

/** Assay puts the name of a program `beside` the server before its lines. Its panics are not the server's. */
const OF_HELPER = /^(?!(panic|error|fatal|n(ode)?-?\d+):)[\w.-]+: /i;

const RUST_LOCATION = /^\S+\.rs:\d+(:\d+)?$/;

/** The later lines of a report. Other lines between them keep their levels and fields. */
const IN_REPORT =
  /^(\s|goroutine \d|created by |Traceback |Caused by: |(previous )?(read|write) (at|of) |SUMMARY: |={18}|\S+\(.*\)$|[\w.]+(Error|Exception)\b)/i;

/** A report whose every line has the prefix is at most this long. */
const REPORT_LINES = 200;

/** The lines, with the panics in them unwrapped. Lines that hold none stay as they are. */
export function unwrapPanics<Line extends { readonly text: string }>(lines: readonly Line[]): Line[] {
  let open: { readonly until: number; readonly strip: (text: string) => string } | undefined;
  const textAt = (at: number): string => lines[at]?.text ?? '';
  return lines.flatMap((line, at) => {
    const { text } = line;
    const ofThread = withThreadHeading(textAt, at);
    if (ofThread) return ofThread.map((each) => ({ ...line, text: each }));
    const inner = unwrap(text);
    const strip = inner?.length === 1 ? stripperOf(text, inner[0] ?? '') : undefined;
    const next = inner?.[1] ?? (strip ?? String)(lines[at + 1]?.text ?? '');
    // Programs also use these words for an exception that they handle, but then print no stack.
    if (inner && (!inner[0]?.startsWith('Exception in') || /^(\s+at |Traceback )/.test(next))) {
      open = strip && { until: at + REPORT_LINES, strip };
      return inner.map((each) => ({ ...line, text: each }));
    }
    const stripped = open && at < open.until && !isFatalLine(text) ? open.strip(text) : '';
    return IN_REPORT.test(stripped) ? { ...line, text: stripped } : line;
  });
}

/** A quick test of a single line, like {@link mayBePanic}. */
export function mayWrapPanic(text: string): boolean {
  return HINT.test(text) && (unwrap(text) !== undefined || deadThreadIn(text) !== undefined);
}

function unwrap(text: string): string[] | undefined {
  if (!HINT.test(text) || isFatalLine(text)) return undefined;
  // Only Go's `log` is known to put such a prefix before the first line of a panic alone.
  if (OF_HELPER.test(text) && !text.includes(': panic serving ')) return undefined;
  const lines = partsOf(text).flatMap(withoutPrefix);
  return lines.join('\n') !== text && lines.some(mayBePanic) ? lines : undefined;
}

/** The message with its error, and then the stack. Other fields are data, which may quote anything. */
function partsOf(text: string): string[] {
  // The console format of zap ends in JSON.
  const [, head, json] = /^([^{]*)\t\{(".*\})$/.exec(text) ?? [];
  const entry = json ? `{"msg":${JSON.stringify(head)},${json}` : text;
  const isJson = entry.startsWith('{');
  const { message, fields } = isJson ? readLogLine(entry) : readPairs(entry);
  const field = (name: RegExp): string[] => fields.filter(([each]) => name.test(each)).map(([, value]) => value);
  const said = field(/^(err(or)?|panic([._](payload|message|value))?|recover(ed)?|payload|reason)$/i);
  const [file, line] = [field(/^panic\.file$/), field(/^panic\.line$/)];
  const location = [...field(/^(panic\.)?location$/), `${file}:${line}`].find((each) => RUST_LOCATION.test(each));
  const isHook = /\bpanic(ked| occurred)\b/i.test(message) || field(/^panic\./).length > 0;
  if (location && isHook && !message.includes('panicked at '))
    return [`panicked at ${location}: ${said[0] ?? message}`.replace(/\n.*/s, '')];
  const stacks = field(/stack|trace$|^exception$/i);
  if (!isJson && stacks.length === 0 && field(/^(msg|message)$/).length === 0 && !text.includes('\\n')) return [text];
  const thread =
    stacks[0] &&
    !message.startsWith('Exception in thread "') &&
    deadThreadIn(`[${readLogLine(text).level ?? 'error'}] ${message}`);
  const heading = stacks[0]?.startsWith('Traceback') ? `${thread}:\n` : `"${thread}" `;
  const parts = thread ? [`Exception in thread ${heading}${stacks[0]}`] : [[message, ...said].join(': '), ...stacks];
  return parts
    .flatMap((part) => part.split(/\r?\n/))
    .map((each) => each.replace(/[^\P{Cc}\t]/gu, ''))
    .filter((each) => each.trim() !== '');
}

/** Unlike `readLogLine`, it reads long lines too, and restores newlines. */
function readPairs(text: string): { message: string; fields: (readonly [string, string])[] } {
  const unescaped = (value: string): string =>
    value.replace(/\\([nt"\\])/g, (_, sign: string) => ({ n: '\n', t: '\t' })[sign] ?? sign);
  const pairs = [...text.matchAll(/(?<!\S)([\w.]+)=(?:"((?:[^"\\]|\\.)*)"|(\S*))/g)];
  const fields = pairs.map(([, name = '', quoted, bare = '']) => [name, unescaped(quoted ?? bare)] as const);
  const message = fields.find(([name]) => /^(msg|message)$/.test(name))?.[1];
  return { message: message ?? unescaped(text.slice(0, pairs[0]?.index)).trim(), fields };
}

function withoutPrefix(text: string): string[] {
  const at = text.search(HEADING);
  const rest = text.slice(at);
  const isQuoted = text.slice(0, at).split('"').length % 2 === 0;
  const hasPrefix = at >= 0 && [PREFIX, NAMED_PREFIX].some((prefix) => prefix.test(text.slice(0, at)));
  if (at < 0 || isQuoted || !(rest.startsWith('http') || hasPrefix)) return [text];
  if (rest.startsWith('http') && /^\d{4}\/\d\d\/\d\d [\d:.]+ http/.test(text)) return [text];
  // A hook of Rust gets no name of a thread, and may put the message before or after the file.
  const {
    thread = "thread '<unknown>' ",
    before,
    where,
    column = ':0',
    after,
  } = /^(?<thread>thread '.*?)?panicked at (?:'(?<before>.*)'[:,] )?(?<where>\S+\.rs:\d+)(?<column>:\d+)?:? ?(?<after>.*)$/.exec(
    rest,
  )?.groups ?? {};
  if (!where || (mayBePanic(text) && column !== ':0')) return [rest];
  return [`${thread}panicked at ${where}${column}:`, before ?? after ?? ''].filter(Boolean);
}

/** Takes the same wrapping off a later line, whose time differs. */
function stripperOf(text: string, inner: string): (later: string) => string {
  if (text.startsWith('{')) return (later) => (later.startsWith('{') ? readLogLine(later).message : later);
  if (!text.endsWith(inner)) return (later) => (/\b(msg|message)=/.test(later) ? readPairs(later).message : later);
  const literal = text.slice(0, -inner.length).replace(/[^\w\s]/g, '\\$&');
  const prefix = new RegExp(`^${literal.replace(/\d+/g, '\\d+')}`);
  return (later) => later.replace(prefix, '');
}
