// What the words of a panic say about its cause. They only narrow an excuse for which the run has facts.
import { saysNoReason } from '../../core/history/complaints.js';
import { GLOG_CHECK_PATTERN } from '../../core/history/crash-words.js';

const FAILS = /\b(fail|cannot|can't|could ?n[o']t|unable|error)/i;
const USES_DISK =
  /\b(p?writ(e|es|ev|ing)|f?(data)?sync(ing)?|flush(ing)?|persist(ing)?|sav(e|ing)|stor(e|ing)|append(ing)?|f?truncat(e|ing)|renam(e|ing)|disk)\b|\b(open|creat)(e|ing)? .*\b(file|directory|log|wal|segment|snapshot)\b/i;

/** The condition of a failed assertion in glibc, musl, Rust and Redis. */
const CONDITION =
  /Assertion [`'‘](.+)['’] failed|^Assertion failed: (.+) \(.+\)$|assertion failed: (.+)|==> \S+ '(.+)' is not true/;

/** Conditions on the outcome of a call: `fsync(fd) == 0`, `rv == 0`, `status.ok()`, `n == len`. */
const OUTCOMES: readonly RegExp[] = [
  /(\b|_)(p?writev?|fwrite|[fm]?(data)?sync|f?flush|ftruncate|f?allocate|rename|open|close)(_\w+)?\(/i,
  /^!?(r|rc|rv|ret|retval|res|result|err|error|ec|status|ok)($| (==|!=|>=?) (0|-1|[A-Z_]+|nullptr)$)/,
  /\.(is_)?ok\(\)$|^fd (>=? 0|!= -1)$/,
  /^(\(\w+\) ?)?(n|r|rc|rv|ret|res|n?written) (== (\(\w+\) ?)?[\w.>-]*(len|size|bytes)|(>=? 0|!= -1)$)/,
];

/** `assert(0)` is a way to write `abort()`, and `assert(!"…")` one to give it a message. */
const NO_CONDITION = /^(0|false)$/;
const MESSAGE_AS_CONDITION = /^(?:!|(?:0|false) && )"(.*)"$/;

/** If a deferred function fails too, Go prints an error only by its type and its address or number. */
const UNPRINTED_ERROR = /^panic: (\(\*?[\w./]*(err|Err)[\w.]*\) \(?0x[\da-f]+|syscall\.Errno\((5|28)\))/;

const ONLY_STOPS =
  /\b(giving up|(cannot|can't|unable to) (continue|go on)|unrecoverable|shutting down|exiting|aborting)\b/i;
const ASSERTS = /\b(assert(ion)?|invariant|check failed|unreachable code)\b|AssertionError/i;

/** An unexpected end of input is not among them, because a damaged file has one too. */
const LOST_CONNECTION: readonly RegExp[] = [
  /broken pipe|connection (reset|refused|aborted|timed out)|no route to host|(network|host) is unreachable|(endpoint|socket) is not connected/i,
  /\b(BrokenPipe|Connection(Reset|Refused|Aborted|Closed)|RemoteDisconnected|Socket(Timeout)?Exception|(Http)?Connect(Timeout)?Exception)/i,
  /^(TimeoutError|socket\.timeout): timed out|<urlopen error timed out>|\bhttp\.client\.IncompleteRead\b|\bRead timed out\b/,
  // Erlang and Elixir let a process crash if its peer is gone.
  /^(a process of Erlang crashed: |\*\* \(.*\((EXIT|stop)\) |\*\* \((exit|stop)\) )[{:]*(nodedown|no ?connection|noproc|no process|time ?out|shutdown|killed|tcp_closed)\b/,
  /^(a process of Erlang crashed: |\*\* \().*\{:?(error|badrpc), ?:?(closed|timeout|nodedown|econn\w+|epipe|enotconn|etimedout|e(host|net)unreach)\}/,
];

/** What client libraries say of the network, of a server that cannot serve, and of a failed child. */
const FAILED_REQUEST: readonly RegExp[] = [
  /\bconnect(ion|ing)?(?![\w./])|\b(ECONN\w+|EPIPE|EOF|ENOTFOUND|EAI_AGAIN|gaierror|no such host|socket hang up|fetch failed)\b/i,
  /timed? ?out|deadline exceeded|unavailable|(HTTP|status)\D{1,10}50[234]\b|(Connection|Rpc|Operational|CalledProcess) ?Error/i,
  /\b(no|not( the)?) ?(leader|primary|quorum)|leader(ship)? (changed|lost)|ReadOnlyError/i,
];

/** What a server says of its listeners, requests and threads when it ends them, and of the signal. */
const OF_STOP =
  /closed|closing|cancel|stopp(ed|ing)|shut(ting)? ?down|interrupt|terminat(ed|ing)|\bSIG(TERM|INT|QUIT)\b|\bsignal|\bexiting\b|\bquit|RejectedExecution|not accepting|disposed/i;

/** What a thread gets from a socket or a pipe that another one has closed. `accept` fails with EINVAL. */
const OF_CLOSED_FILE = /(bad|invalid) file descriptor|file descriptor cannot be|\bEOF(Error|Exception)|\[Errno 22\]/i;

/** "error during shutdown: " says when something has failed. What follows says why. */
const OCCASION = /\b(shut(ting)? ?down|closing|stopping|exiting)\b[^:=]{0,60}(: |=)/i;

const GOT_STOP_SIGNAL = /\bSIG(TERM|INT|QUIT)\b|\b(received|got|caught|trapped)\b.{0,40}\bsignal\b/i;

/** Any failure may end in these words. */
const FAREWELL = /[,;.] ?(so )?(shutting down|exiting|stopping|terminating|aborting)\W*$/i;

const DAMAGE =
  /(?<!certificate )verif(y|ication)|corrupt|mismatch|inconsisten|checksum|\bcrc\b|integrity|diverge|violat|data loss/i;

/** Whether the words say that the program has found its data or its state wrong. */
export function namesDamage(words: string): boolean {
  return DAMAGE.test(words) || isAssertion(words);
}

/** Whether a correct server could say this just because it is being stopped, or its peers are. */
export function isExplainedByStop(words: string): boolean {
  return tellsOfInterruption(words) || (tellsOfClosedFile(words) && !namesDamage(words));
}

/** Whether the words tell only that something was stopped, closed or out of reach. */
export function tellsOfInterruption(words: string): boolean {
  if (namesDamage(words)) return false;
  return OF_STOP.test(words.replace(FAREWELL, '')) || tellsOfFailedRequest(words) || saysNoReason(words);
}

/** A damaged file may give such an error too. */
export function tellsOfClosedFile(words: string): boolean {
  return OF_CLOSED_FILE.test(words);
}

/** Whether the words name the stop, and then an error that it does not explain: "cannot shut down: the log has a hole". */
export function onlyMentionsStop(words: string): boolean {
  const occasion = OCCASION.exec(words);
  return occasion !== null && !isExplainedByStop(words.slice(occasion.index + occasion[0].length));
}

/** The lines before the first one in which a server says that it has got its stop signal. Empty without such a line. */
export function linesBeforeStop(lines: readonly string[]): readonly string[] {
  const at = lines.findIndex((line) => GOT_STOP_SIGNAL.test(line));
  return lines.slice(0, Math.max(0, at));
}

/** Whether the words say that the program's state is wrong. */
export function isAssertion(words: string): boolean {
  return ASSERTS.test(words);
}

/** Whether the words fit a program that stops because a call has failed, although they do not name the error. */
export function fitsFailedCall(words: string): boolean {
  if (UNPRINTED_ERROR.test(words)) return true;
  const check = GLOG_CHECK_PATTERN.exec(words)?.groups;
  if (check?.message && tellsOfFailedCall(check.message)) return true;
  if (check?.message?.trim() && NO_CONDITION.test(check.condition ?? '')) return false;
  const condition = check?.condition ?? CONDITION.exec(words)?.slice(1).find(Boolean);
  if (condition === undefined) return tellsOfFailedCall(words);
  const message = MESSAGE_AS_CONDITION.exec(condition)?.[1];
  if (message !== undefined) return tellsOfFailedCall(message);
  return NO_CONDITION.test(condition) || OUTCOMES.some((outcome) => outcome.test(inUsualForm(condition)));
}

/** Turns `0==rc` into `rc == 0`. */
function inUsualForm(condition: string): string {
  return condition.replace(/ ?(==|!=|(?<!-)>=?) ?/, ' $1 ').replace(/^(0|-1) (==|!=) (.+)/, '$3 $2 $1');
}

export function tellsOfLostConnection(...lines: readonly string[]): boolean {
  return !lines.some(isAssertion) && lines.some((line) => LOST_CONNECTION.some((said) => said.test(line)));
}

/** Whether the words fit a client whose server is down or cut off. */
export function tellsOfFailedRequest(words: string): boolean {
  return !isAssertion(words) && [...LOST_CONNECTION, ...FAILED_REQUEST].some((said) => said.test(words));
}

function tellsOfFailedCall(words: string): boolean {
  // What a runtime puts before the message is no part of it.
  const message = words.replace(
    /^(fatal error: |panic: |thread '.*? panicked at \S+: |Exception in thread ".*?" \S+ |(it [a-z ]+:? )?\w*Error: )/,
    '',
  );
  if (isAssertion(message)) return false;
  return (
    (FAILS.test(message) && USES_DISK.test(message)) || /\bf(data)?sync\b/.test(message) || ONLY_STOPS.test(message)
  );
}
