// Drafts an adapter's `facts` from the names of the types and fields in its servers' traffic.
import type { NamedMessage } from '../../../core/contracts/peer-messages.js';
import { isRecord } from '../../decoders/named.js';
import { normalizeName, wholeNumberIn } from '../raft/fields.js';
import { sourceOf } from '../raft/mapping.js';

type Body = NamedMessage['body'];

/** The first message of a type, and the request that it answers. */
export interface Sample {
  readonly body: Body;
  readonly request?: Body | undefined;
}

export interface Draft {
  /** Source code for `facts`, a line for each type. */
  readonly lines: readonly string[];
  /** The types that it could not place. */
  readonly unplaced: readonly string[];
}

const COVERS_LATER = '/* if it also covers later slots, use `fromSlot` here, and `instance` nowhere */';
const NO_SLOT = '/* add the `slot` of the first value, or Assay cannot compare the values */';
const ANSWER = '(ok|ack|reply|resp|response|result|answer)';
const ASK = '(req|request|args)?';

/** By the end of a type's name. The first that fits counts. */
const KINDS = Object.entries({
  refused: /(nack|reject(ed)?|notaccepted)$/,
  promised: RegExp(`(promise|p1b|phase1b|doviewchange|prepare${ANSWER})$`),
  accepted: RegExp(`(accepted|p2b|phase2b|(accept|propose)${ANSWER})$`),
  asked: RegExp(`(prepare|p1a|phase1a|startviewchange)${ASK}$`),
  proposed: RegExp(`(accept(sync|decide)?|propos(e|al)|p2a|phase2a|startview)${ASK}$`),
  committed: RegExp(`(commit|decided?|learn|chosen|p3)${ASK}$`),
  led: RegExp(`heartbeat${ASK}$`),
});

const FIELDS = {
  epoch: /^(ballot|bal|view|epoch|proposal|n$|round$)/,
  slot: /^(slot|instance|inst|seq|op)(id|num|number)?$|^(log)?(index|idx)$/,
  upTo: /^(accepted|match|last)(idx|index)$|^op(num|number)$/,
  logEpoch: /^(lastnormalview|naccepted|acceptedballot|acceptedround)$/,
  fromSlot: /^(from|first|start)(slot|index|idx|instance)/,
  commit: /^(commit|committed|decided)(idx|index|num|number|upto)?$/,
  value: /^(value|val|v|command|cmd|op)$/,
  values: /^(entries|values|commands|log|suffix)$/,
  outcome: /^(ok|success|accepted|granted|promised)$/,
};

/**
 * Names suggest what a message means, but cannot prove it: `accepted_idx` may be a length, and `slot` may stand for all slots up
 * to it. So each line is a guess until its user has confirmed it.
 */
export function draftFacts(samples: ReadonlyMap<string, Sample>): Draft | undefined {
  const placed = [...samples].map(([type, sample]) => place(type, sample, samples));
  const drafts = placed.map(({ type, name, facts }) => {
    const key =
      placed.filter((other) => other.type.split('/').includes(name) || other.name === name).length > 1 ? type : name;
    return { key: /^[a-z_]\w*$/i.test(key) ? key : sourceOf(key), type, facts };
  });
  if (!['proposed:', 'accepted:'].every((fact) => drafts.some(({ facts }) => facts?.includes(fact)))) return undefined;
  return {
    lines: drafts.map(({ key, facts }) =>
      facts === undefined
        ? `${key}: () => undefined, // not placed; return {} if it has no bearing on the rules`
        : `${key}: (m${/\brequest\./.test(facts) ? ', { request }' : ''}) => ({ ${facts} }),`,
    ),
    unplaced: drafts.filter(({ facts }) => facts === undefined).map(({ type }) => type),
  };
}

/**
 * The facts of a type, and the name that suggests them. The last name may be that of a message's only field, as in
 * `NotAccepted/n`. As a key, it would also take other types from their lines.
 */
function place(type: string, sample: Sample, all: ReadonlyMap<string, Sample>) {
  const outer = type.replace(/\/(?!answer$)[^/]*$/, '');
  const [found] = [type, outer].flatMap((each) => {
    const facts = factsIn(each, sample, all);
    return facts === undefined ? [] : [{ type, name: keyOf(each), facts }];
  });
  return found ?? { type, name: type, facts: undefined };
}

function keyOf(type: string): string {
  return /[^/]+(\/answer)?$/.exec(type)?.[0] ?? type;
}

function factsIn(type: string, { body, request = {} }: Sample, all: ReadonlyMap<string, Sample>): string | undefined {
  const name = normalizeName(type).replace(/\W/g, '');
  // Viewstamped Replication calls its second phase Prepare.
  const isOfViews =
    find({ m: body }, FIELDS.epoch, isEpoch)?.source.toLowerCase().includes('view') ||
    [...all.keys()].some((each) => /viewchange/i.test(each));
  const [kind] = KINDS.find(([, names]) => names.test(isOfViews ? name.replace('prepare', 'accept') : name)) ?? [];
  const field = (part: keyof typeof FIELDS, fits: (value: unknown) => boolean = isWhole) =>
    find({ m: body, ...(kind === 'promised' || kind === 'accepted' ? { request } : {}) }, FIELDS[part], fits);
  const [slot, upTo, fromSlot, commit] = (['slot', 'upTo', 'fromSlot', 'commit'] as const).map(
    (part) => field(part)?.source,
  );
  const [value, values] = [field('value', () => true)?.source, field('values', Array.isArray)?.source];
  const outcome = find({ m: body }, FIELDS.outcome, (each) => typeof each === 'boolean')?.source;
  const ifGranted = (fact: string): string => (outcome ? `${outcome} ? ${fact} : undefined` : fact);
  const [epoch, logEpoch] = [epochIn(field('epoch', isEpoch)), epochIn(field('logEpoch', isEpoch))];
  const first = values ? values.endsWith('.log') && '1' : slot;
  const announced = commit && `committed: { upTo: ${commit} }`;
  const said = {
    refused: ['refused: true'],
    promised: [`promised: ${outcome ?? true}`, logEpoch && upTo && `log: { epoch: ${logEpoch}, upTo: ${upTo} }`],
    accepted: [(upTo ?? slot) && `accepted: ${ifGranted(upTo ? `{ upTo: ${upTo} }` : `{ slot: ${slot} }`)}`],
    asked: ['asked: true', fromSlot && `fromSlot: ${fromSlot}`],
    proposed: [
      (values ?? value) && `proposed: { ${first ? `slot: ${first},` : NO_SLOT} values: ${values ?? `[${value}]`} }`,
      announced,
    ],
    committed: [slot ? `committed: { slot: ${slot}${value ? `, value: ${value}` : ''} }` : announced],
    led: ['led: true', announced],
  }[kind ?? ''];
  if (!said?.[0] || (!epoch && kind !== 'committed')) return undefined;
  // If a request for promises names a slot, each slot may have ballots of its own.
  const isPerSlot =
    !isOfViews &&
    [...all].some(
      ([other, sample]) => /prepare(args|request)?$/i.test(other) && find({ m: sample.body }, FIELDS.slot, isWhole),
    );
  return [
    isPerSlot && slot && `instance: ${slot}${kind === 'asked' ? ` ${COVERS_LATER}` : ''}`,
    epoch && `epoch: ${epoch}`,
    ...said,
    'isGuess: true',
  ]
    .filter(Boolean)
    .join(', ');
}

/** A ballot that is an object becomes the list of its fields. */
function epochIn(field: ReturnType<typeof find>): string | undefined {
  const parts = isRecord(field?.value) && Object.keys(field.value).map((part) => `${field.source}.${part}`);
  return parts ? `[${parts.join(', ')}]` : field?.source;
}

const isWhole = (value: unknown): boolean => Number.isSafeInteger(wholeNumberIn(value));
const isEpoch = (value: unknown): boolean =>
  isWhole(value) || (typeof value === 'object' && value !== null && Object.values(value).some(isWhole));

/** The first field with such a name and value, and the code that reads it. */
function find(
  bodies: Readonly<Record<string, Body>>,
  names: RegExp,
  fits: (value: unknown) => boolean,
): { source: string; value: unknown } | undefined {
  const fields = Object.entries(bodies).flatMap(([variable, body]) =>
    Object.entries(body).map(([name, value]) => ({ name, value, source: `${variable}.${name}` })),
  );
  return fields.find(({ name, value }) => /^\w+$/.test(name) && names.test(normalizeName(name)) && fits(value));
}
