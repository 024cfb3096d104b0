/** What runtimes say of a null, an index out of bounds, a wrong type, and the like. */
const RUNTIME_ERRORS: readonly RegExp[] = [
  // JavaScript and Python. Node's `fetch` throws a TypeError for any failure of the network.
  /\b(Type|Range|Reference|Attribute|Index|Key|Name|UnboundLocal|ZeroDivision|Recursion)Error\b(?!: (fetch failed|terminated)$)/,
  // Java
  /(NullPointer|IndexOutOfBounds|ClassCast|Arithmetic|NegativeArraySize|ArrayStore|ConcurrentModification)Exception|StackOverflowError/,
  // Go
  /\bruntime error: |DATA RACE|nil pointer dereference|entry in nil map|interface conversion: |(close of|send on) (closed|nil) channel/,
  /^(fatal error|panic): (concurrent map |stack overflow|sync: (negative|R?[uU]nlock of))/,
  // If a deferred function fails too, Go prints the type of its error in place of "runtime error".
  /^\s*panic: (\(\*?)?runtime\.\w*[eE]rror/,
  // Rust
  /on a `None` value|index out of bounds: |out of range for slice|slice index starts at|already (mutably )?borrowed/,
  /attempt to .*(with overflow|by zero|divisor of zero)|capacity overflow/,
  // C and C++
  /\bstd::(out_of_range|length_error|bad_(?!alloc)\w+)|basic_string.* null (is )?not valid|pure virtual method called|Assertion '(__|!?this->)/,
  /^(double free|free\(\): |malloc\(\): |munmap_chunk|corrupted size)|stack smashing|buffer overflow detected|Sanitizer: /,
  // WebAssembly, where `unreachable` is how a program aborts.
  /out of bounds memory|memory access out of bounds|^it (trapped: (?!unreachable)|overflowed its stack)/,
];

/** Whether the line tells of an error that no program raises on purpose. No fault excuses one. */
export function isRuntimeError(line: string): boolean {
  return RUNTIME_ERRORS.some((said) => said.test(line));
}
