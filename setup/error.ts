/** A setup failure. `refused`: setup could continue, but that would be unsafe. */
export interface SetupError extends Error {
  name: 'SetupError';
  kind: 'refused' | 'failed';
  /** The suggested next step. */
  next?: string;
  where?: string;
}

export function setupError(
  kind: SetupError['kind'],
  what: string,
  { next, where }: { next?: string; where?: string } = {},
): SetupError {
  return Object.assign(new Error(what), {
    name: 'SetupError' as const,
    kind,
    ...(next === undefined ? {} : { next }),
    ...(where === undefined ? {} : { where }),
  });
}
