import type { NewView, PbftMessage, ViewChange } from '../messages.js';
import { fuzzWith, type LieGenerator } from './fuzz.js';
import type { BehaviourHooks } from './hooks.js';
import { contentFields, type Fields, isFields, type RecentMessages } from './message-parts.js';
import type { MessageRepairer } from './message-repairer.js';
import type { TraitorTools } from './tools.js';

/** The smallest valid count, and two invalid ones. */
const LOW = [0, -1, 0.5];
/** Values at the limits of 32-bit integers and of safe integers. */
const HIGH = [2 ** 31 - 1, 2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER + 1];
/**
 * Probability that views may take {@link HIGH} values, drawn each time the replica turns traitor. It is low because
 * receivers keep only a replica's highest view, so one huge view masks all later lies.
 */
const HIGH_VIEWS = 0.3;
/** Fraction of the lies that use a protocol limit, such as a watermark, instead of a numeric limit. */
const OF_PROTOCOL = 0.6;
/** Fraction of the replies that name a false view. */
const FALSE_REPLIES = 0.1;

/** Lies at the same moments as `fuzz`, but each lie sets one number to a limit, or to one step beyond it. */
export function boundaryValues(tools: TraitorTools): BehaviourHooks {
  const { random } = tools;
  return {
    ...fuzzWith(tools, (parts, fixer) => new BoundaryValues(tools, parts, fixer)),
    reply(id, response, asked) {
      if (response.type !== 'vouched' || asked === undefined || !random.chance(FALSE_REPLIES)) {
        return [{ kind: 'reply', id, response }];
      }
      tools.misdeeds++;
      return [{ kind: 'reply', id, response: tools.vouch(asked, response.outcome, random.pick([...LOW, ...HIGH])) }];
    },
  };
}

class BoundaryValues implements LieGenerator {
  private readonly hasHighViews: boolean;

  constructor(
    private readonly tools: TraitorTools,
    private readonly parts: RecentMessages,
    private readonly fixer: MessageRepairer,
  ) {
    this.hasHighViews = tools.random.chance(HIGH_VIEWS);
  }

  of(message: PbftMessage): PbftMessage {
    return this.inFields(message as unknown as Fields) as unknown as PbftMessage;
  }

  ofEvidence(message: ViewChange | NewView): PbftMessage {
    return this.inFields(message as unknown as Fields, 'view') as unknown as PbftMessage;
  }

  private inFields(part: Fields, except?: string): Fields {
    const fields = contentFields(part).filter((field) => field !== except && hasNumber(part[field], field));
    if (fields.length === 0) return part;
    const field = this.tools.random.pick(fields);
    return this.fixer.fix({ ...part, [field]: this.changed(part[field], field, part) }, field);
  }

  private changed(value: unknown, field: string, within: Fields): unknown {
    const { random } = this.tools;
    if (isFields(value)) return this.inFields(value);
    if (Array.isArray(value)) {
      const index = random.pick([0, value.length - 1]);
      return value.with(index, this.changed(value[index], field, within));
    }
    const limits = random.chance(OF_PROTOCOL) ? this.limitsOf(field) : [];
    const others = limits.filter((each) => each !== value);
    return random.pick(others.length > 0 ? others : [...LOW, ...(this.mayBeHigh(field, within) ? HIGH : [])]);
  }

  /**
   * The protocol's limits for a field: for `view`, the current view ± 1; otherwise some replica's watermarks and last
   * executed batch.
   */
  private limitsOf(field: string): number[] {
    const { random, options } = this.tools;
    const view = this.tools.view();
    if (field === 'view') return [view - 1, view, view + 1];
    const statuses = this.parts.all('Status');
    if (field === 'timestamp' || field === 'offset' || statuses.length === 0) return [];
    const { stable, executed } = random.pick(statuses);
    // Use no limits from a STATUS with huge numbers: it is another traitor's lie.
    if (Math.max(stable, executed) >= Math.min(...HIGH)) return [];
    return [stable, executed, stable + options.logWindow].flatMap((limit) => [limit, limit + 1]);
  }

  /**
   * Whether the field may take a {@link HIGH} value. A claimed sequence number must not: a new view has a proposal for
   * every sequence number up to the highest claim, so building it would never finish.
   */
  private mayBeHigh(field: string, { type }: Fields): boolean {
    if (field === 'view') return this.hasHighViews;
    return field !== 'sequence' || (type !== undefined && type !== 'PrePrepare');
  }
}

/** Whether the value contains a number to change. A request's operation belongs to the client, and is left alone. */
function hasNumber(value: unknown, field: string): boolean {
  if (Array.isArray(value)) return value.length > 0 && hasNumber(value[0], field);
  if (!isFields(value)) return typeof value === 'number';
  return field !== 'operation' && contentFields(value).some((each) => hasNumber(value[each], each));
}
