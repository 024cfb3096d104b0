import { MULTI_RAFT_MUTANTS } from '../../consensus/mutants/multiraft.js';
import { PARALLEL_RAFT_MUTANTS } from '../../consensus/mutants/parallel-raft.js';
import { PBFT_MUTANTS } from '../../consensus/mutants/pbft.js';
import { RAFT_MUTANTS } from '../../consensus/mutants/raft.js';
import type { KillHint, Mutant } from '../../core/contracts/mutant.js';
import type { Topic } from './manual.js';

const MUTANTS: Readonly<Record<string, readonly Mutant[]>> = {
  raft: RAFT_MUTANTS,
  pbft: PBFT_MUTANTS,
  'parallel-raft': PARALLEL_RAFT_MUTANTS,
  multiraft: MULTI_RAFT_MUTANTS,
};

/** The known bugs of the reference protocols. Each has its own name, and all of one system share `SYSTEM-mutants`. */
export function mutantTopics(): Topic[] {
  return Object.entries(MUTANTS).flatMap(([system, mutants]) =>
    mutants.map(({ name, summary, origin, kill }) => ({
      names: [name, `${system}-mutants`],
      kind: 'entry',
      source: 'src/consensus/mutants/README.md',
      text: `- \`${name}\` of ${system}: ${summary}.\n  ${noticed(system, kill)}.\n  Origin: ${origin}`,
    })),
  );
}

function noticed(system: string, { steps, noticedBy }: KillHint): string {
  if (steps && 'rule' in steps) {
    return `\`${system}-steps\` reports \`${steps.rule}\`${steps.onlyIf ? `, if ${steps.onlyIf}` : ''}`;
  }
  const checks: Partial<Record<KillHint['noticedBy'], string>> = {
    history: "the clients' history",
    trace: `\`${system}-safety\``,
    steps: `\`${system}-steps\``,
  };
  const by = `Noticed by ${checks[noticedBy] ?? `\`${noticedBy}\``}${steps?.safety ? ` (\`${steps.safety}\`)` : ''}`;
  return steps ? `${by}. \`${system}-steps\` cannot detect it: ${steps.blind}` : by;
}
