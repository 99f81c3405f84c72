/** Applies the API server's naming rule. Node names appear in commands that users paste into a shell. */
export function isNodeName(name: unknown): name is string {
  return typeof name === 'string' && /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/.test(name);
}
