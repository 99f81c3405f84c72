/** The CLI reports it under `code`, which determines the exit code. */
export class RescueError extends Error {
  override readonly name = 'RescueError';
  readonly code: 'BadUsage' | 'NotAuthenticated' | 'RescueFailed' | 'RescueRefused' | 'AnotherRecoveryOpen';
  readonly next: string;

  constructor(code: RescueError['code'], what: string, next: string) {
    super(what);
    this.code = code;
    this.next = next;
  }
}
