/** Caches the false version of each message, so that it is built and signed once and all receivers get the same one. */
export class ForgedMessageCache<Original extends object, False> {
  private readonly made = new WeakMap<Original, { readonly value: False }>();

  of(original: Original, make: () => False): False {
    let known = this.made.get(original);
    if (known === undefined) {
      known = { value: make() };
      this.made.set(original, known);
    }
    return known.value;
  }
}
