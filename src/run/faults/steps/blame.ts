// Whether a violation during a case shows that the case's own rule was broken.

import { LIVENESS_CHECKS } from '../../../checkers/liveness/checks.js';
import { CRASHES_CHECK } from '../../../checkers/nodes/crashes/crashes.js';
import type { Period } from '../../../core/contracts/checker.js';
import { parseScripts, parseStep, type Verb } from '../../../core/contracts/raft-steps.js';
import type { NodeId } from '../../../core/kernel/ids.js';
import type { Micros } from '../../../core/kernel/units.js';
import type { RunRecord } from '../../../results/store/run-record.js';
import {
  type Finding,
  findingsOf,
  isBrokenRule,
  isWrongAnswer,
  provenAtUs,
} from '../../../results/verdict/findings.js';
import type { ConformanceCase } from '../../../scenarios/conformance/index.js';
import type { Attempt, PlayedScript } from './player.js';
import { RECOVERIES } from './witnesses.js';

type Violation = Pick<Finding, 'checker' | 'anomaly'>;

const READS: readonly Verb[] = ['read', 'readWith', 'readWithHeartbeats'];

/** The kinds of violation that show that two nodes have applied different entries. */
const DIFFERENT_STATES: readonly string[] = ['StateHash', 'replicas-differ'];

/**
 * Whether the case's witness or a check of its own rule says so, or the harm came at the read or node that its steps
 * aimed at. The first violation must have come during the case.
 */
export function hasBrokenOwnRule(script: PlayedScript, known: ConformanceCase, checks: RunRecord['checks']): boolean {
  const { attempts, rules = [], endedUs = Infinity } = script;
  // A cluster may fail to recover for any reason, such as a crash, so that witness needs a standstill beside it.
  if (attempts.some(({ wrongAt }) => wrongAt && !RECOVERIES.includes(wrongAt))) return true;
  const findings = findingsOf(checks);
  const [first] = findings;
  // A power failure has replaced a file by an older one, which explains any harm.
  if (first && !isBrokenRule(first) && first.anomaly.circumstances?.staleFiles?.length) return false;
  const isDuring = (anomaly: Violation['anomaly']): boolean =>
    (attempts[0]?.steps[0]?.timeUs ?? 0) <= provenAtUs(anomaly) && provenAtUs(anomaly) <= endedUs;
  const violations = findings
    .flatMap(({ checker, anomaly, others }) => [anomaly, ...others].map((each) => ({ checker, anomaly: each })))
    .filter(({ anomaly }) => anomaly === first?.anomaly || isDuring(anomaly));
  const departures = checks
    .flatMap(({ marked = [] }) => marked)
    .filter((each) => each.reason === 'no-safety-property' && isDuring(each));
  const own = [...rules, ...(known.checkedBy ?? [])];
  return (
    [...violations.map(({ anomaly }) => anomaly), ...departures].some(({ kind }) => own.includes(kind)) ||
    violations.some((violation) => attempts.some((attempt) => isAimedAt(violation, attempt, known)))
  );
}

function isAimedAt(violation: Violation, attempt: Attempt, known: ConformanceCase): boolean {
  const { checker, anomaly } = violation;
  const { steps, cast, decisive, endedUs = Infinity } = attempt;
  // A shared case tests one rule. Its further properties only need it for their ticks.
  const harms: readonly string[] = [...(known.harms ?? []), ...(known.protocols ? [] : known.properties)];
  const [{ kind, nodes = [] }, atUs] = [anomaly, provenAtUs(anomaly)];
  const periodsOf = (verbs: readonly Verb[]) =>
    steps.flatMap(({ text, timeUs }, at) => {
      const { verb, roles } = parseStep(text);
      const period = { fromUs: timeUs, toUs: steps[at + 1]?.timeUs ?? endedUs };
      return verbs.includes(verb) ? { ...period, node: cast[roles[0] ?? 0] as NodeId } : [];
    });

  if (isWrongAnswer(violation)) {
    const { operations, violating = -1 } = anomaly;
    const isAimed =
      !attempt.strayReadsUs?.includes(atUs) &&
      periodsOf(READS).some((period) => isWithin(operations.at(violating)?.invokeUs, period));
    // A leader that has just committed an update shows its own state.
    const showsState = parseScripts(known.script).some((way) => way.steps.at(-1)?.verb === 'hasAnswered');
    if (isAimed && (showsState || harms.includes('Linearizability'))) return true;
    // A lost update is missing from a log or a state, whichever read shows that.
    const ofSteps = { fromUs: steps[0]?.timeUs ?? Infinity, toUs: endedUs };
    const isLost = kind.startsWith('lost') && operations.some(({ invokeUs }) => isWithin(invokeUs, ofSteps));
    return isLost && hasDecided(attempt, atUs) && harms.some((harm) => /StateMachine|LeaderCompleteness/.test(harm));
  }
  if (kind === 'ReadFreshness')
    return (
      harms.includes('Linearizability') &&
      periodsOf(READS).some(({ node, fromUs }) => nodes.includes(node) && isWithin(atUs, { fromUs, toUs: endedUs }))
    );

  const isOfLiveness = LIVENESS_CHECKS.includes(checker);
  const isStuck = ({ fromUs, toUs }: Period) => fromUs <= atUs && (attempt.wrongAt !== undefined || atUs <= toUs);
  if (isOfLiveness && periodsOf(RECOVERIES).some(isStuck)) return true;
  const isStandstill = isOfLiveness && !harms.includes(kind);
  const name = DIFFERENT_STATES.includes(kind) ? 'StateMachineSafety' : checker === CRASHES_CHECK ? 'crash' : kind;
  if (!harms.includes(isStandstill ? 'standstill' : name) || !hasDecided(attempt, atUs)) return false;
  const named = known.target ? [cast[Number(known.target.slice(1)) - 1]] : [];
  const isOfOneNode = isStandstill || name === 'crash';
  const targets = isOfOneNode ? named : [...named, ...(decisive?.nodes ?? [])];
  const isTarget = (node: NodeId): boolean => targets.includes(node);
  // A standstill of the whole cluster names all nodes, and a contradiction names the nodes on both sides.
  return isStandstill ? nodes.length > 0 && nodes.every(isTarget) : nodes.length === 0 || nodes.some(isTarget);
}

function hasDecided({ decisive }: Attempt, atUs: Micros): boolean {
  return decisive !== undefined && decisive.timeUs <= atUs;
}

function isWithin(timeUs: Micros | undefined, { fromUs, toUs }: Period): boolean {
  return timeUs !== undefined && fromUs <= timeUs && timeUs <= toUs;
}
