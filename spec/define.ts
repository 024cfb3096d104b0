import type { Addressed, Specification, Words } from './specification.js';

type Essential = 'name' | 'initial' | 'actions' | 'handlers' | 'invariants';

/** Fills in what a specification leaves out. Without `renamed`, no two nodes are alike, so symmetry reduces nothing. */
export function defineSpecification<Node, Message extends Addressed, Shared>(
  given: Pick<Specification<Node, Message, Shared>, Essential> & Partial<Specification<Node, Message, Shared>>,
): Specification<Node, Message, Shared> {
  return {
    sentOnce: () => false,
    stepInvariants: [],
    words: JSON_WORDS as Words<Node, Message, Shared>,
    renamed: { node: (node) => node, message: (message) => message, shared: (shared) => shared },
    ...(given.renamed === undefined && { alike: () => false }),
    ...given,
  };
}

const JSON_WORDS: Words<unknown, Addressed, unknown> = {
  node: fieldsInWords,
  shared: fieldsInWords,
  message({ type, from: _from, to: _to, ...fields }) {
    const content = Object.entries(fieldsInWords(fields)).map(([name, value]) => `${name} ${value}`);
    return { kind: type, content: content.join(', ') };
  },
};

function fieldsInWords(fields: unknown): Record<string, string> {
  return Object.fromEntries(
    Object.entries(fields ?? {}).map(([name, value]) => [name, JSON.stringify(value) ?? 'none']),
  );
}
