/**
 * Makes a function that copies an object with the same fields as this one, like `{ ...node }`. V8 gives each such copy of
 * a copy a new shape, which makes it and every guard that reads it several times slower. An object literal has one shape.
 */
export function copierOf<Node>(sample: Node): (node: Node) => Node {
  const names = Object.keys(sample ?? {});
  const fields = names.map((name) => `${JSON.stringify(name)}: node[${JSON.stringify(name)}]`);
  let literal: (node: Node) => Node;
  try {
    literal = new Function('node', `return { ${fields.join(', ')} };`) as typeof literal;
  } catch {
    // Node was started with --disallow-code-generation-from-strings.
    return (node) => ({ ...node });
  }
  return (node) => {
    let place = 0;
    for (const name in node) if (name !== names[place++]) return { ...node };
    return place === names.length ? literal(node) : { ...node };
  };
}
