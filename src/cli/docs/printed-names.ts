// Entries of `assay docs` for the names in Assay's output, mostly made from the descriptions in its tables.
import { scenarioArgument } from '../../campaign/drawing/one-scenario.js';
import { COVERAGE_POINTS as PBFT_POINTS } from '../../conformance/pbft/reach/points.js';
import { MESSAGE_POINTS } from '../../conformance/raft/reach/message-points.js';
import { COVERAGE_POINTS as RAFT_POINTS } from '../../conformance/raft/reach/points.js';
import type { CoverageClass } from '../../core/contracts/coverage.js';
import type { IsolationLevel } from '../../core/contracts/isolation.js';
import type { Property } from '../../core/contracts/property.js';
import * as PROPERTIES from '../../core/contracts/property-catalogue.js';
import type { Scenario } from '../../core/contracts/scenario.js';
import { enumerated } from '../../core/kernel/count.js';
import { rewordForUsers } from '../../core/kernel/plain-words.js';
import { type Catalogue, ownWorkloadsOf } from '../../run/catalogue/catalogue.js';
import { NAMED_CASES } from '../../scenarios/conformance/index.js';
import { BUILT_IN_SCENARIOS } from '../../scenarios/index.js';
import { type Topic, topicName } from './manual.js';

const ISOLATION: Readonly<Record<IsolationLevel, string>> = {
  'read-uncommitted': "Writes of transactions form no cycle (Adya's PL-1).",
  'read-committed': "Transactions also read no aborted or intermediate write (Adya's PL-2).",
  'repeatable-read': "Reads of single keys are also serializable (Adya's PL-2.99).",
  'snapshot-isolation': 'Each transaction reads one snapshot, which may be stale, and no update is lost.',
  serializable: "One order of the transactions explains all their results (Adya's PL-3).",
  'strong-session-serializable': "Such an order also keeps the order of each client's transactions.",
  'strict-serializable': 'Such an order also keeps the order in real time.',
};

/** Names that no table describes, by the chapter that says more. */
const OTHER_NAMES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  '20-checks': {
    'leader log':
      'the unit in which Leader Completeness is counted: the log of a new leader, which must have every entry that was committed before. The first leader of a run is not counted.',
    'accepted new view':
      "the unit in which PBFT's view changes are counted: one replica has entered a new view. One view change counts once for each replica that follows it.",
  },
  '08-hunt': {
    'standard-scenarios': 'the source of the first runs of a hunt, which play the standard fault scenarios.',
    measuring: 'the source of the first run of a later night, which measures the server.',
    'missing-evidence': "the source of the episodes that a certification's profile still needed.",
    certifications: 'the source of the scripted scenarios that a certification plays in Docker.',
  },
};

/** @param chapter the file of the manual that says more about such things */
function entry(chapter: string, name: string, text: string, ...otherNames: readonly string[]): Topic {
  const names = [name, ...otherNames].map(topicName);
  return { names, kind: 'entry', source: `src/manual/${chapter}.md`, text: `- \`${name}\`: ${text}` };
}

/** Properties, isolation levels, coverage points, cases of the suite and scenarios. */
export function printedNameTopics(): Topic[] {
  const properties = Object.values(PROPERTIES).flatMap((group): Property[] => Object.values(group));
  return [
    ...properties.map(({ name, statement }) => entry('20-checks', name, `a property. ${statement}`)),
    ...Object.entries(ISOLATION).map(([name, text]) => entry('20-checks', name, `an isolation level. ${text}`)),
    ...Object.entries(OTHER_NAMES).flatMap(([chapter, texts]) =>
      Object.entries(texts).map(([name, text]) => entry(chapter, name, text)),
    ),
    ...pointTopics('Raft', [...Object.values(RAFT_POINTS), ...Object.values(MESSAGE_POINTS)]),
    ...pointTopics('PBFT', Object.values(PBFT_POINTS)),
    ...NAMED_CASES.map(({ name, rule, section }) =>
      entry(
        '32-conformance',
        name,
        `a case of the conformance suite (${section}). ${rule} \`assay run SYSTEM --scenario ${name}\` plays it.`,
      ),
    ),
    ...BUILT_IN_SCENARIOS.map(scenarioTopic),
  ];
}

/** The systems, workloads, nemeses and scenarios of this folder, the user's too. */
export function pluginTopics({ systems, workloads, nemeses, scenarios }: Catalogue): Topic[] {
  const ofKind = (chapter: string, one: string, kind: string, all: Iterable<{ name: string; description: string }>) =>
    [...all].map(({ name, description }) =>
      entry(chapter, name, `${one}. ${description} \`assay list ${kind}\` shows its options.`),
    );
  const own = [...systems.values()].flatMap(ownWorkloadsOf);
  return [
    ...ofKind('17-adapter', 'a system', 'systems', systems.values()),
    ...ofKind('18-workloads', 'a workload', 'workloads', [...workloads.values(), ...own]),
    ...ofKind('19-faults', 'a nemesis', 'nemeses', nemeses.values()),
    ...[...(scenarios?.values() ?? [])].map(scenarioTopic),
  ];
}

function pointTopics(protocol: string, points: readonly CoverageClass[]): Topic[] {
  return points
    .filter((point) => point === points.find(({ name }) => name === point.name))
    .map(({ name, source, statement }) =>
      entry('08-hunt', name, `a coverage point of ${protocol}${source ? ` (${source})` : ''}. ${statement}`),
    );
}

function scenarioTopic({ name, description, source, needs, variants }: Scenario): Topic {
  const steps = typeof variants === 'function' ? [] : variants.flat();
  const nemeses = [...new Set(steps.map((step) => `\`${step.name}\``))];
  const sentences = [
    `a scenario of faults, of the source \`${source}\`.`,
    description,
    nemeses.length > 0 && `It uses ${enumerated(nemeses)}.`,
    needs.length > 0 && `It needs a cluster with the traits ${enumerated(needs.map((need) => `\`${need}\``))}.`,
    `\`assay run SYSTEM --scenario ${scenarioArgument(name)}\` plays it.`,
  ];
  return entry('08-hunt', rewordForUsers(name), sentences.filter(Boolean).join(' '), name, scenarioArgument(name));
}
