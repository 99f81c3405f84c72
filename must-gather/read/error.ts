/** The path cannot be read as exactly one must-gather. */
export function mustGatherError(what: string, next: string): Error {
  return Object.assign(new Error(what), { name: 'MustGatherError', next });
}
