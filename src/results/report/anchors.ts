// The ids of places in a run's report, to which campaigns, certificates and the list link.
import { hash32 } from '../../core/kernel/hash.js';
import type { CaveatCount } from '../store/caveats.js';

/** The first violation of this kind. */
export function violationAnchorOf(kind: string): string {
  return anchorOf('violation', kind);
}

export function checkAnchorOf(checker: string): string {
  return anchorOf('check', checker);
}

export function caseAnchorOf(name: string): string {
  return anchorOf('case', name);
}

/** The first finding that a campaign counts in this row, or the check that has warned. */
export function caveatAnchorOf({ reason, checker, message }: CaveatCount): string {
  if (reason === 'warning' || reason === 'not-judged') return checkAnchorOf(checker);
  // The row that sums up the remaining messages opens the whole section.
  return message === undefined ? 'marked-details' : anchorOf('finding', `${reason}-${hash32(`${checker} ${message}`)}`);
}

/** An id that needs no escaping in a URL. */
export function anchorOf(what: string, name: string): string {
  return `${what}-${encodeURIComponent(name.toWellFormed()).replaceAll('%20', '_').replaceAll('%', '.')}`;
}
