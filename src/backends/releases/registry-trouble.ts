import { STATUS_CODES } from 'node:http';

/** Why a tool got nothing from its registry, whichever version it asked for. */
export interface RegistryTrouble {
  /** Continues "because …". */
  readonly why: string;
  readonly wayOut: string;
  /** The line of the tool's output that says so. */
  readonly line: string;
}

/** How Go, cargo and Maven quote the status of a reply. */
const STATUS =
  /(?:\breading https?:\S+|\bstatus(?: code)?:|\bReturn code is:|, got|\bHTTP code|\breturned error:|\bfailed, response) ([45]\d\d)\b/;
/** Cargo turns a 401 into these words, and so do some versions of Maven. */
const WANTS_LOGIN = /require a credential-provider|no token found for|token rejected for|\bNot authorized\b/;
const TLS =
  /\b(x509|tls): |HTTP response to HTTPS client|\[(35|58|60|77)\] |SSL (peer )?certificate|PKIX path|SSL(Handshake)?Exception|unrecognized SSL message|TLS handshake/;
const NO_CONNECTION =
  /GOPROXY=off|dial tcp|proxyconnect|Get "https?:\S+": |resolve (host|proxy)|(Failed to|Could ?n.t) connect|\[(28|52|55|56)\] |unknown host|name resolution|Name or service not known|Connect(ion)? (refused|reset|timed out)|Read timed out|failed to respond|is unreachable|offline mode|--offline/i;

/** A tool warns of a failed attempt, and may then succeed. */
const WARNING = /^\s*\[?warn/i;
/** The lines in which rustc quotes the source, and Go's errors at a place in it. They may have any words, such as `tls: None`. */
const FROM_COMPILER = /^\s*\d*\s+\|(\s|$)|^\S+\.go:\d+:\d+: (?:undefined|cannot use|unknown field|syntax error)/;

/** These statuses mean that the registry lacks the package. */
const ABSENT = [404, 410];

/** @param output the lines of a tool that has failed */
export function findRegistryTrouble(command: string, output: readonly string[]): RegistryTrouble | undefined {
  const lines = output.filter((line) => !WARNING.test(line) && !FROM_COMPILER.test(line));
  const settings = `the proxy and mirror settings of ${command}`;
  for (const line of lines) {
    const status = Number(STATUS.exec(line)?.[1] ?? (WANTS_LOGIN.test(line) ? 401 : 0));
    if (status === 0 || ABSENT.includes(status)) continue;
    const why = `the registry or its mirror answered ${command} with ${status} ${STATUS_CODES[status] ?? ''}`.trim();
    return { why, wayOut: adviceOnStatus(status, command, settings), line };
  }
  const tls = lines.find((line) => TLS.test(line));
  if (tls !== undefined) {
    const wayOut = `Check ${settings}, and that ${command} trusts the certificate of your mirror.`;
    return { why: `the TLS connection of ${command} to its registry failed`, wayOut, line: tls };
  }
  const line = lines.find((each) => NO_CONNECTION.test(each));
  if (line === undefined) return undefined;
  return { why: `${command} cannot reach its registry`, wayOut: `Check the network, and ${settings}.`, line };
}

function adviceOnStatus(status: number, command: string, settings: string): string {
  if (status === 401 || status === 407) return `Give ${command} a valid login for it, or check ${settings}.`;
  if (status === 403)
    return `Check the login of ${command}. If the mirror blocks this version or a dependency, choose another --release.`;
  return `Try again later, or check ${settings}.`;
}
