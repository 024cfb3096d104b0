import type { NodeId } from 'assay/plugin';
import { getOrAdd } from '../../../core/kernel/maps.js';

/** A field with more values is no flag. */
const MOST_VALUES = 4;
const [MOST_CAMPAIGNS, MOST_REQUESTS] = [100, 200];

/** Finds out whether a value of a field in vote requests marks a pre-vote. No node wins an election with pre-votes alone. */
export class PreVoteCandidate<Request> {
  /** Whether the field has named a request's receiver. Its value then changes within each campaign, as a flag's does. */
  isAddress = false;
  /** By value: how often a node has led right after it, whether one has led with no other, and whether another has followed it. */
  private readonly values = new Map<string, { wins: number; hasWonAlone: boolean; isFollowed: boolean }>();
  /** By "NODE TERM": its last requests with their values, the latest last. */
  private readonly campaigns = new Map<string, { readonly value: string; readonly request: Request }[]>();
  private readonly last = new Map<NodeId, { readonly term: number; readonly value: string }>();

  /** @param hasLed whether a leader was elected before the first request with this field */
  constructor(
    readonly field: string,
    hasLed: boolean,
  ) {
    if (hasLed) this.values.set('', { wins: 1, hasWonAlone: true, isFollowed: false });
  }

  get isRefuted(): boolean {
    return this.isAddress || this.values.size > MOST_VALUES;
  }

  /** The mapping's name for the flag, and whether the traffic shows that campaigns begin with it. */
  get flag(): { readonly name: string; readonly isLikely: boolean } | undefined {
    const all = [...this.values].sort(([, one], [, other]) => one.wins - other.wins);
    const isTrue = (value: string): boolean => value === 'true' || value === '1';
    const found = all.find(([value, { hasWonAlone, isFollowed }]) => !hasWonAlone && (isFollowed || isTrue(value)));
    const wins = all.reduce((sum, [, each]) => sum + each.wins, 0);
    if (found === undefined || this.isRefuted || 2 * found[1].wins > wins) return undefined;
    const [value, { isFollowed }] = found;
    const isPlain = isTrue(value) && all.every(([other]) => other === value || other === '');
    return { name: isPlain ? this.field : `${this.field}=${value || 'false'}`, isLikely: isFollowed && wins > 0 };
  }

  requested(node: NodeId, term: number, value: string, request: Request): void {
    const { campaigns, values } = this;
    getOrAdd(values, value, () => ({ wins: 0, hasWonAlone: false, isFollowed: false }));
    const last = this.last.get(node);
    // A pre-vote has the term of its campaign, or the one before.
    const earlier = last && last.value !== value && [0, 1].includes(term - last.term) && values.get(last.value);
    if (earlier) earlier.isFollowed = true;
    this.last.set(node, { term, value });
    const key = `${node} ${term}`;
    campaigns.set(key, [...(campaigns.get(key) ?? []), { value, request }].slice(-MOST_REQUESTS));
    if (campaigns.size > MOST_CAMPAIGNS) campaigns.delete(campaigns.keys().next().value as string);
  }

  /**
   * Called for a leader's first message in its term. It may campaign in other groups meanwhile.
   *
   * @param tests for each field that may name groups: whether a request is of the leader's
   */
  led(node: NodeId, term: number, tests: readonly ((request: Request) => boolean)[]): void {
    let requests = this.campaigns.get(`${node} ${term}`) ?? [];
    for (const isOfItsGroup of tests) {
      const own = requests.filter(({ request }) => isOfItsGroup(request));
      if (own.length > 0) requests = own;
    }
    const values = requests.map(({ value }) => value);
    const winner = this.values.get(values.at(-1) as string);
    if (!winner) return;
    winner.wins++;
    winner.hasWonAlone ||= new Set(values).size === 1;
  }
}
