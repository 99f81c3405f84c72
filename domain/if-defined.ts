/** Leaves out the properties that are undefined, so that spreading the result sets only optional fields that have a value. */
export function ifDefined<T extends object>(fields: T): { [Key in keyof T]?: Exclude<T[Key], undefined> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}
