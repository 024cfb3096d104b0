/** Like `Partial`, but a field may also be given as undefined. */
export type Optional<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

export function withoutUndefined<Fields extends object>(fields: Fields): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Fields;
}

/** The fields of `defaults`, each with its given value if it has one. */
export function withDefaults<Fields extends object>(given: NoInfer<Optional<Fields>>, defaults: Fields): Fields {
  const names = Object.keys(defaults) as (keyof Fields)[];
  return Object.fromEntries(names.map((name) => [name, given[name] ?? defaults[name]])) as Fields;
}
