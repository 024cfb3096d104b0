// Says which properties a check has judged. Assay's own checks say so through their facts, which older runs have too.

import { CRASHES_CHECK } from '../../checkers/nodes/crashes/crashes.js';
import { RAFT_MESSAGES } from '../../core/contracts/program.js';
import { claim, type JudgedProperty, type Property } from '../../core/contracts/property.js';
import { DETAILS, OF_CLIENTS, OF_CLUSTER } from '../../core/contracts/property-catalogue.js';
import { QUORUM_MESSAGES } from '../../core/contracts/quorum-properties.js';
import { pluralOf } from '../../core/kernel/count.js';
import { checkLabelOf } from '../verdict/marks.js';
import { type Check, type Claim, type Claims, factOf, type JudgedRun } from './claim.js';
import { conformanceClaim, messageClaims, PROTOCOL_CLAIMS, statusClaims } from './protocol-claims.js';

/** These checks are about the test and not about the system. They get a row only if they find a violation. */
const OF_THE_TEST: readonly string[] = [
  'evidence',
  'determinism',
  'cut-off',
  'streams',
  'start',
  'client-program',
  'plugin-errors',
  'real-timers',
  'answers',
  'promise',
  'figures',
];

/** The claim of a check whose evidence is the sum of some of its facts. */
function counting(property: Property, unit: string, ...facts: readonly string[]): Claims {
  return (check) => [
    isNamesake(check, facts)
      ? plainClaim(check)
      : claim(property, factOf(check, ...facts), unit, `there were no ${pluralOf(unit)} to check`),
  ];
}

/** Whether a user's check only has the name of a built-in one, which would have given these facts with its verdict. */
function isNamesake(check: Check, facts: readonly string[]): boolean {
  const hasJudged = check.verdict !== 'unknown' && checkLabelOf(check) !== 'not-judged' && check.summary !== '';
  return hasJudged && !facts.some((fact) => fact in check.facts);
}

/** The claim of a check that judges a run as a whole. */
function perRun(property: Property): Claims {
  return () => [claim(property, 1, 'run')];
}

const NEEDS_FAULT = 'no fault took effect; choose one with --nemesis';

function hadFault({ counts }: JudgedRun): boolean {
  return Object.values(counts?.faults ?? {}).some(({ confirmed }) => confirmed > 0);
}

/** The check also judges the periods between faults, which say nothing of the service during one. */
function serviceClaims({ facts }: Check, run: JudgedRun): Claim[] {
  const wayOut = 'try --nemesis partition:duration=1m';
  const isJudged = hadFault(run) && facts.judgedUnderFaultsMs !== 0;
  const lacks = `no fault lasted long enough beside a healthy majority; ${wayOut}`;
  return [{ ...claim(OF_CLUSTER.service, isJudged ? 1 : 0, 'run', lacks), wayOut }];
}

function consistencyClaims(check: Check): Claim[] {
  const { promise } = check.facts;
  const judged = (property: Property) => counting(property, 'operation', 'operations')(check, { checks: [] });
  if (promise !== 'sequential' && promise !== 'eventual') return judged(OF_CLIENTS.linearizability);
  const lacks = `the adapter's \`consistency\` promises only ${promise} consistency`;
  return [
    ...judged(OF_CLIENTS[promise]),
    { ...claim(OF_CLIENTS.linearizability, 0, 'operation', lacks), brokenBy: [] },
  ];
}

function isolationClaims(check: Check, run: JudgedRun): Claim[] {
  const { isolation } = check.facts;
  const statement = isolation ? `Transactions have the isolation level ${isolation}.` : OF_CLIENTS.isolation.statement;
  return counting({ ...OF_CLIENTS.isolation, statement }, 'transaction', 'transactions')(check, run);
}

const CLAIMS: ReadonlyMap<string, Claims> = new Map(
  Object.entries<Claims>({
    linearizability: consistencyClaims,
    transactions: isolationClaims,
    ledgers: counting(OF_CLIENTS.transfers, 'operation', 'transfers', 'reads'),
    'lost-elements': counting(OF_CLIENTS.elements, 'operation', 'acknowledged'),
    'set-full': counting(OF_CLIENTS.elements, 'operation', 'acknowledged'),
    'surviving-writes': counting(OF_CLIENTS.writes, 'final read', 'reads'),
    'total-queue': counting(OF_CLIENTS.delivery, 'operation', 'acknowledged'),
    'bounded-counter': counting(OF_CLIENTS.counters, 'operation', 'acknowledged'),
    'final-reads': counting(OF_CLIENTS.convergence, 'operation', 'acknowledged'),
    'bank-totals': counting(OF_CLIENTS.totals, 'operation', 'acknowledged'),
    'long-fork': counting(OF_CLIENTS.noFork, 'transaction', 'acknowledged'),
    monotonic: counting(OF_CLIENTS.monotonic, 'operation', 'acknowledged'),
    'unique-ids': counting(OF_CLIENTS.ids, 'id', 'generated'),
    echo: counting(OF_CLIENTS.echo, 'request', 'answered'),
    kafka: counting(OF_CLIENTS.logs, 'send', 'acknowledged sends'),
    registrations: counting(OF_CLIENTS.discovery, 'lookup', 'discoveries'),
    'leased-locks': counting(OF_CLIENTS.exclusion, 'acquisition', 'acquired'),
    'ended-leases': counting(OF_CLIENTS.leases, 'late renewal', 'refused'),
    'watched-events': counting(OF_CLIENTS.watches, 'event', 'events'),
    watches: counting(OF_CLIENTS.watches, 'event', 'events'),
    'test-commands': counting(OF_CLIENTS.commands, 'command', 'succeeded'),
    'own-assertions': (check) => [
      claim(OF_CLIENTS.assertions, Math.min(1, factOf(check, 'held')), 'run', 'no assertion was reached'),
    ],
    [CRASHES_CHECK]: perRun(OF_CLUSTER.noCrashes),
    availability: (_, run) => [claim(OF_CLUSTER.recovery, hadFault(run) ? 1 : 0, 'run', NEEDS_FAULT)],
    'steady-service': serviceClaims,
    'catch-up': perRun(DETAILS.catchUp),
    'healed-majority': (check) => [
      {
        ...claim(
          DETAILS.majority,
          factOf(check, 'majorities'),
          'recovery',
          'no majority was healed before the other nodes',
        ),
        wayOut: 'try longer faults',
      },
    ],
    membership: (check) => [
      { ...claim(DETAILS.membership, factOf(check, 'changes'), 'change'), wayOut: 'try --nemesis membership' },
    ],
    'at-rest': perRun(DETAILS.atRest),
    livelock: perRun(DETAILS.noLivelock),
    'reported-status': statusClaims,
    protocol: (check) => [claim(DETAILS.messages, factOf(check, 'lines'), 'line', 'the nodes wrote nothing')],
    ...PROTOCOL_CLAIMS,
  }),
);

/** The properties that a check has judged in a run, or would have judged. */
export function claimsOf(check: Check, run: JudgedRun): readonly Claim[] {
  const { checker, properties } = check;
  const own: readonly JudgedProperty[] = properties ?? [];
  const isOfSteps = checker.endsWith('-steps') && !isNamesake(check, ['consumed', 'taken']);
  // The check of a user's specification lists its invariants, and may have a built-in name such as `raft-steps`. Any
  // other violation is a step that was refused.
  if (isOfSteps && own.some(({ name }) => name === OF_CLUSTER.conformance.name)) return own;
  if (isOfSteps && properties) return [...own, conformanceClaim(check)];
  const isOfMessages = [RAFT_MESSAGES, QUORUM_MESSAGES].includes(checker) && 'judged' in check.facts;
  if (own.length > 0) return isOfMessages ? messageClaims(check, own) : own;
  const builtIn = CLAIMS.get(checker);
  if (builtIn) return builtIn(check, run);
  if (isOfSteps) return [conformanceClaim(check)];
  return OF_THE_TEST.includes(checker) ? [] : [plainClaim(check)];
}

/** For a check that names no property: one with the check's own name. */
export function plainClaim({ checker }: Check): Claim {
  const property = { name: checker, statement: `The check ${checker} finds no violation.` };
  return claim(property, 1, 'run');
}

export function isBuiltInCheck(checker: string): boolean {
  return CLAIMS.has(checker) || OF_THE_TEST.includes(checker);
}
