/**
 * Prefixes that log collectors write before each line. A line may have several: `docker compose logs -t` writes the
 * service, then the time.
 */
const PREFIXES: readonly RegExp[] = [
  // docker compose logs: "node1  | "
  /^[^\s|{}[\]"]+ +\| /,
  // kubectl logs --prefix: "[pod/node-0/server] "
  /^\[(?:pod|deployment|job|statefulset|daemonset)\/[^\]\s]+\] /,
  // journalctl, syslog: "Mar 02 10:00:00 host assay[17]: ", also with an ISO time, or with the seconds since 1970 or
  // since boot
  /^(?:[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d(?:\.\d+)?|\d{4}-\d\d-\d\dT\S+|\d+\.\d+|\[ *\d+\.\d+\]) [^\s{}[\]"]+ [^\s{}[\]":]+(?:\[\d+\])?: /,
  // RFC 5424: "<14>1 2026-03-02T10:00:00Z host assay 17 - - "
  /^<\d+>1 \S+ \S+ \S+ \S+ \S+ (?:-|\[[^\]]*\]) /,
  // RFC 3164: "<14>" before a syslog line
  /^<\d{1,3}>(?!1 )/,
  // Log files of a container runtime: "2026-03-02T10:00:00.123456789Z stdout F "
  /^\d{4}-\d\d-\d\dT\S+ std(?:out|err) [FP] /,
  // docker logs -t, kubectl logs --timestamps: "2026-03-02T10:00:00.123456789Z "
  /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d) /,
];

/** The prefixes before a record, from left to right. */
export type Prefix = readonly RegExp[];

/** The prefixes of a line, if a record follows them. `begins` says whether a text begins with a record. */
export function prefixOf(line: string, begins: (rest: string) => boolean): Prefix | undefined {
  const found: RegExp[] = [];
  let rest = line;
  while (found.length < 4 && !begins(rest)) {
    const next = PREFIXES.find((prefix) => prefix.test(rest));
    if (next === undefined) return undefined;
    found.push(next);
    rest = rest.replace(next, '');
  }
  return begins(rest) && found.length > 0 ? found : undefined;
}

/** The line without these prefixes. Unchanged if it has others, or none. */
export function withoutPrefix(line: string, prefix: Prefix): string {
  let rest = line;
  for (const kind of prefix) {
    const next = rest.replace(kind, '');
    // The prefix is missing, unless this is an empty line, for which collectors write the prefix without its last
    // space.
    if (next.length === rest.length) return kind.test(`${rest} `) ? '' : line;
    rest = next;
  }
  return rest;
}
