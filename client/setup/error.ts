/** A setup failure. `refused`: setup could continue, but that would be unsafe. */
export interface SetupError extends Error {
  name: 'SetupError';
  kind: 'refused' | 'failed';
  /** The suggested next step. */
  next?: string | undefined;
  where?: string | undefined;
}

export function setupFailed(what: string, next?: string): SetupError {
  return Object.assign(new Error(what), { name: 'SetupError', kind: 'failed', next } as const);
}

export function setupRefused(what: string, next?: string, where?: string): SetupError {
  return Object.assign(new Error(what), { name: 'SetupError', kind: 'refused', next, where } as const);
}

export function foreignFile(file: string): SetupError {
  const what = `${file} was not created by \`cpr setup\` and will not be overwritten.`;
  return setupRefused(what, 'Move the file, then run the command again.');
}
