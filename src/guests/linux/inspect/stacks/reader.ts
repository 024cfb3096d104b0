import type { Inspector } from '../inspector.js';
import { type LiveProcess, liveProcessesOf } from '../programs.js';
import { type GoBinaryInfo, goBinaryInfoOf, goStacks } from './goroutines.js';
import { canDumpJava, javaStacks } from './java.js';
import { pyFatalErrorAddress, pythonStacks } from './python.js';
import { type ProcessStacks, type Stack, stackOfThread } from './stack.js';
import { tokioStacks } from './tokio/tasks.js';
import { type TokioBinaryInfo, tokioBinaryInfoOf } from './tokio/tokio-file.js';
import { nativeStacks } from './unwound.js';

export interface StackSelection {
  /** Whether shells and the commands beside a server count too. */
  readonly all: boolean;
  /** Whether a runtime may print its own stacks. That ends the node. */
  readonly mayDump: boolean;
}

/** Reads the stacks of nodes, in the way that suits each process. */
export class StackReader {
  private readonly goFiles = new Map<string | undefined, GoBinaryInfo | undefined>();
  private readonly tokioFiles = new Map<string | undefined, TokioBinaryInfo | undefined>();

  constructor(private readonly choice: StackSelection) {}

  read(inspector: Inspector): ProcessStacks {
    const programs = liveProcessesOf(inspector).filter(({ isAside }) => this.choice.all || !isAside);
    // A dump changes the node, so all else is read first.
    const dumps = programs.map((program) => (this.choice.mayDump ? dumpOf(program) : undefined));
    const found = programs.map((program, at) => (dumps[at] ? crashOf(program) : this.undumped(program)));
    found.push(...dumps.flatMap((dump, at) => (dump ? orThreads(programs[at] as LiveProcess, dump()) : [])));
    if (dumps.some(Boolean)) inspector.native.supervisor.wire.send('leave');
    return joined(found);
  }

  private undumped(program: LiveProcess): ProcessStacks {
    const { executable, language, threads } = program;
    const path = executable?.onMachine;
    if (!this.goFiles.has(path)) this.goFiles.set(path, goBinaryInfoOf(program));
    const goFile = this.goFiles.get(path);
    if (goFile) return goStacks(program, goFile);
    const { stacks, notes } = nativeStacks(program, threads);
    if (language === undefined) return joined([{ stacks, notes }, ...this.tasksOf(program)]);
    const why = dumpOf(program)
      ? 'Assay did not ask the language runtime for a stack dump, because that would end the replay. To get that dump, use --stacks without --gdb and --exec.'
      : "The runtime cannot print your program's frames here.";
    return { stacks, notes: [...notes, `These frames belong to the ${language} runtime, not to your code. ${why}`] };
  }

  private tasksOf(program: LiveProcess): ProcessStacks[] {
    const path = program.executable?.onMachine;
    if (!this.tokioFiles.has(path)) this.tokioFiles.set(path, tokioBinaryInfoOf(program));
    const file = this.tokioFiles.get(path);
    return file ? [tokioStacks(program, file)] : [];
  }
}

function joined(all: readonly ProcessStacks[]): ProcessStacks {
  return { stacks: all.flatMap(({ stacks }) => stacks), notes: all.flatMap(({ notes }) => notes) };
}

function dumpOf(program: LiveProcess): (() => Stack[]) | undefined {
  if (program.language === 'Java') return canDumpJava(program) ? () => javaStacks(program) : undefined;
  const fatalError = program.language === 'Python' ? pyFatalErrorAddress(program) : undefined;
  return fatalError === undefined ? undefined : () => pythonStacks(program, fatalError);
}

/** A signal strikes in machine code, which no dump shows. */
function crashOf(program: LiveProcess): ProcessStacks {
  const { report } = program.inspector.native;
  const isStruck = report?.kind === 'dies' && report.signal !== 0;
  return nativeStacks(
    program,
    program.threads.filter(({ state }) => isStruck && state === 'runs'),
  );
}

function orThreads(program: LiveProcess, dumped: readonly Stack[]): ProcessStacks {
  if (dumped.length > 0) return { stacks: dumped, notes: [] };
  const note = `${program.language} has printed no stacks. Either the process is starting or exiting, or its output is discarded.`;
  return { stacks: program.threads.map((thread) => stackOfThread(program, thread, [])), notes: [note] };
}
