/** Name of the lock that `cpr dev` holds while its server listens at this address. It identifies a dev server. */
export function devServerLockName(address: string): string {
  return `dev server at ${address.replace(/^localhost:/, '127.0.0.1:')}`;
}
