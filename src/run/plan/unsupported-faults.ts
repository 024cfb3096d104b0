import { z } from 'zod';
import type { Nemesis } from '../../core/contracts/nemesis.js';
import type { Abilities, System } from '../../core/contracts/system.js';
import { toleranceOf } from '../../core/contracts/tolerance.js';
import { FAULT_KINDS, hasTrait, kindsWith } from '../../core/ports/fault-kinds.js';
import type { FaultKind } from '../../core/ports/faults.js';
import { canSteer, NO_STEERING_REASON } from '../../core/ports/steering.js';

/** A kind of fault that a nemesis needs and the backend cannot inject. */
export interface UnsupportedFault {
  readonly kind: FaultKind;
  readonly reason: string;
  /**
   * True if the backend could inject this kind, but not the nemesis's `essential` kind, without which this one is
   * useless.
   */
  readonly isPointless?: true;
  /** True if the backend could inject it, but it is left out {@link defaultAbilities}. */
  readonly isSpared?: true;
}

export const NO_FUNCTIONS_REASON = 'Assay sees function calls only for Linux programs in the simulator';
export const NO_THREADS_REASON = 'only Linux programs in the simulator have threads that can be paused';

export function hasThreads({ pause }: Abilities): boolean {
  return pause.able && pause.ofThreads === true;
}

/** Faults that the nemesis needs with these (parsed) options and the backend cannot inject. */
export function unsupportedFaults(
  nemesis: Nemesis,
  options: Record<string, unknown>,
  abilities: Abilities,
): UnsupportedFault[] {
  const { essential } = nemesis;
  // Mark this as pointless, so that it is not reported as untested: nodes without threads have nothing for this nemesis
  // to test.
  if (nemesis.needsThreads && !hasThreads(abilities))
    return [{ kind: 'pause', reason: NO_THREADS_REASON, isPointless: true }];
  if (nemesis.raftScript && abilities.cut.able && !canSteer(abilities))
    return nemesis
      .needs(options)
      .map((kind) => ({ kind, reason: NO_STEERING_REASON, ...(kind !== 'cut' && { isPointless: true }) }));
  const isPointless = essential !== undefined && !abilities[essential].able;
  return nemesis.needs(options, abilities).flatMap((kind) => {
    const ability = abilities[kind];
    if (!ability.able) return [{ kind, reason: ability.reason }];
    return isPointless ? [{ kind, reason: `only used together with ${essential}`, isPointless }] : [];
  });
}

/**
 * The faults under which a correct system with these options may fail, each with the reason. Nodes that need not
 * survive `kill` are also spared every other fault that can end their process.
 */
export function sparedFaults(system: System, systemOptions: Record<string, unknown>): Map<FaultKind, string> {
  const weaknesses = system.mayFailUnder?.(systemOptions) ?? {};
  const intolerable = system.intolerable?.(systemOptions) ?? [];
  const ownReason = (kind: FaultKind): string | undefined => {
    if (weaknesses[kind]?.treatment === 'left-out') return weaknesses[kind].reason;
    const isIntolerable = intolerable !== 'any' && intolerable.includes(kind);
    return isIntolerable ? `${system.name} does not tolerate it with these options` : undefined;
  };
  const likeKill = ownReason('kill') && `it can restart a node, and ${system.name} need not survive \`kill\``;
  const spared = new Map<FaultKind, string>();
  for (const kind of FAULT_KINDS) {
    const reason =
      ownReason(kind) ?? (hasTrait(kind, 'may-crash') || hasTrait(kind, 'restarts') ? likeKill : undefined);
    if (reason !== undefined) spared.set(kind, reason);
  }
  return spared;
}

/**
 * Restricts `abilities` to the faults that are injected unless the user names others. It removes those under which
 * correct nodes may fail.
 */
export function defaultAbilities(
  abilities: Abilities,
  system: System,
  systemOptions: Record<string, unknown>,
): Abilities {
  const spared = [...sparedFaults(system, systemOptions)]
    .filter(([kind]) => abilities[kind].able)
    .map(([kind, reason]) => [kind, { able: false, reason }]);
  return { ...abilities, ...Object.fromEntries(spared) };
}

export function hasOnlyCopies({ byzantine }: Abilities): boolean {
  return byzantine.able && byzantine.onlyCopies === true;
}

/** Removes the traitors that any guest can have, unless the system promises to tolerate one. */
export function withoutUnpromisedTraitors(
  abilities: Abilities,
  system: System,
  systemOptions: unknown,
  nodes: number,
): Abilities {
  if (!hasOnlyCopies(abilities) || toleranceOf(system, systemOptions, nodes)?.traitors) return abilities;
  return { ...abilities, byzantine: { able: false, reason: `${system.name} does not promise to tolerate traitors` } };
}

/** Removes upgrades if only the user could name the version to switch to. */
export function withKnownUpgrade(abilities: Abilities, system: System, systemOptions: unknown): Abilities {
  if (!abilities.upgrade.able || system.upgrades?.otherVersion(systemOptions as never)) return abilities;
  return { ...abilities, upgrade: { able: false, reason: `the adapter of ${system.name} names no other version` } };
}

/** Removes the faults for which the cluster has too few nodes. */
export function abilitiesForSize(abilities: Abilities, nodes: number): Abilities {
  const unable = (least: number, kinds: readonly FaultKind[]) =>
    kinds
      .filter((kind) => nodes < least && abilities[kind].able)
      .map((kind) => [kind, { able: false, reason: `it needs ${least} nodes` }]);
  return {
    ...abilities,
    ...Object.fromEntries([...unable(2, kindsWith('needs-peers')), ...unable(3, ['remove-member'])]),
  };
}

/** The faults that {@link defaultAbilities} takes away, each as "kill (the reason)". */
export function faultsOffByDefault(abilities: Abilities, left: Abilities): string[] {
  return FAULT_KINDS.flatMap((kind) => {
    const ability = left[kind];
    return !ability.able && abilities[kind].able ? [`${kind} (${ability.reason})`] : [];
  });
}

/** Divides the faults that the nemesis needs into the kinds that the backend can inject, and the others. */
export function supportOf(nemesis: Nemesis, options: Record<string, unknown>, abilities: Abilities) {
  const leftOut = unsupportedFaults(nemesis, options, abilities);
  return {
    kinds: nemesis.needs(options, abilities).filter((kind) => leftOut.every((fault) => fault.kind !== kind)),
    leftOut,
  };
}

/** The faults to report as not tested. Omits the pointless ones, which other nemeses may still inject. */
export function untestedFaultsToReport(faults: readonly UnsupportedFault[]): UnsupportedFault[] {
  return faults.filter(({ isPointless }) => !isPointless);
}

/**
 * Values of the nemesis's `kind` option with which the backend can inject all its faults. Empty if the nemesis has no
 * such option.
 */
export function supportedKinds(nemesis: Nemesis, abilities: Abilities): string[] {
  return kindChoices(nemesis).filter(
    (kind) => unsupportedFaults(nemesis, nemesis.options.parse({ kind }), abilities).length === 0,
  );
}

/** Values of the nemesis's `kind` option. Empty if it has none. */
export function kindChoices(nemesis: Nemesis): string[] {
  const option = nemesis.options.shape.kind;
  const choices = option instanceof z.ZodDefault ? option.unwrap() : option;
  return choices instanceof z.ZodEnum ? choices.options.map(String) : [];
}

/**
 * Why the backend cannot run the system at all. That is the case if it gives the same reason for every kind of fault.
 */
export function whyNotRunnable(abilities: Abilities): string | undefined {
  const reasons = FAULT_KINDS.map((kind) => abilities[kind]).map((each) => (each.able ? undefined : each.reason));
  return new Set(reasons).size === 1 ? reasons[0] : undefined;
}
