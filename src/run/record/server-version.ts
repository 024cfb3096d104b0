import type { ServerLog } from '../../core/contracts/server-logs.js';
import type { RunEvent } from '../../core/history/events.js';

/** A server logs its version within this many lines of its start. */
const FIRST_LINES = 200;
const MOST_VERSIONS = 5;
const NUMBER = String.raw`v?(\d+\.\d+(?:\.\d+)*(?:[-+][\w.+~-]*\w)?)`;
/**
 * Matches a labelled version and the word before the label: "etcd Version: 3.4.23", "Redis version=7.0.15",
 * `"etcd-version":"3.5.16"`.
 */
const LABELLED = new RegExp(String.raw`(?:([a-z][a-z\d]*)[ ._-]?)?version["']?[ :=]+["']?${NUMBER}`, 'gi');
/** "starting PostgreSQL 15.3" */
const STARTING = new RegExp(String.raw`\bstarting ([a-z][\w-]*) ${NUMBER}`, 'gi');
/** Words that precede the version of something other than the server. */
const OF_OTHERS =
  /^(go|java|jvm|jdk|runtime|python|node|rustc?|erlang|otp|gcc|(open)?ssl|tls|os|linux|kernel|protocol|api|cluster|storage|schema|format|config|min|max|minimum|maximum|compatibility|lib\w*|zlib|wsrep|galera|provider|innodb|jetty|netty|grpc|raft|sqlite)$/i;

/** Finds the versions of a run's servers: those that their status reports, or else those in their logs. */
export class ServerVersions {
  private readonly reported = new Set<string>();

  observe(event: RunEvent): void {
    if (event.kind !== 'status' || event.status.version === undefined) return;
    if (this.reported.size < MOST_VERSIONS) this.reported.add(event.status.version);
  }

  /** The fact `server version` of a run's record. Empty if the version is unknown. */
  facts(system: string, logs: Iterable<ServerLog>): Record<string, string> {
    if (this.reported.size > 0) return { 'server version': [...this.reported].sort().join(', ') };
    const logged = [...new Set([...logs].flatMap((log) => versionsIn(log, system)))].slice(0, MOST_VERSIONS);
    return logged.length === 0 ? {} : { 'server version': `${logged.sort().join(', ')} (from the log)` };
  }
}

/** The version at the start of the log, and those that restarts log with the same wording. */
function versionsIn({ lines }: ServerLog, system: string): string[] {
  const found = lines.slice(0, FIRST_LINES).flatMap(({ text }) => mentionsIn(text));
  const first = found.find(({ of }) => of === system.toLowerCase()) ?? found[0];
  if (first === undefined) return [];
  const again = lines.filter(({ text }) => text.includes(first.words)).flatMap(({ text }) => mentionsIn(text));
  return again.filter(({ of, words }) => of === first.of && words === first.words).map(({ version }) => version);
}

function mentionsIn(text: string): { of: string; words: string; version: string }[] {
  // Search only the start of the line, because the patterns take quadratic time on a long word.
  const start = text.slice(0, 500);
  return [...start.matchAll(LABELLED), ...start.matchAll(STARTING)]
    .map(([all, of = '', version = '']) => ({ of: of.toLowerCase(), words: all.slice(0, -version.length), version }))
    .filter(({ of }) => !OF_OTHERS.test(of));
}
