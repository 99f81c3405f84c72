import type { NotifierKind } from '../domain/notifications/notification.ts';
import type { ExitCode } from './exit-codes.ts';
import type { Gateway } from './gateway.ts';

/** The terminal, or a fake. Results go to `out`, everything else to `err`. */
export interface Io {
  out: (text: string) => void;
  err: (text: string) => void;
  /** stderr is a terminal, so lines can be redrawn. */
  live: boolean;
  /** stdout is a terminal, not a file or a pipe. */
  terminalOut?: boolean;
  /** stdin and stderr are both terminals, so the user can be prompted. */
  interactive: boolean;
  columns: number;
  /** Undefined if unknown. */
  rows?: number | undefined;
  color: boolean;
  /** Prompts for a line, or for lines until `isWhole`; undefined at end of input. Only called if `interactive`. */
  ask(
    question: string,
    signal: AbortSignal,
    isWhole?: (text: string) => boolean,
  ): Promise<string | undefined>;
  /** Like `ask`, without echo. */
  askSecret(question: string, signal: AbortSignal): Promise<string | undefined>;
  /** The next keypress; undefined at end of input or if `signal` is aborted. Only called if `interactive`. */
  key(signal: AbortSignal): Promise<string | undefined>;
  /** Milliseconds since the epoch. */
  now(): number;
  env: NodeJS.ProcessEnv;
  /** Aborted by the first Ctrl-C or SIGTERM. */
  signal: AbortSignal;
}

export const outputFormats = ['text', 'wide', 'json', 'yaml'] as const;

export interface GlobalOptions {
  config?: string;
  profile?: string;
  address?: string;
  output: (typeof outputFormats)[number];
  color: boolean;
}

/** The parts of the inventory that the CLI uses. */
export interface KnownClusters {
  path: string;
  masters: Map<string, readonly string[]>;
  /** The allowed-signers file of each cluster that has one; it may not exist on this machine. */
  allowedSigners?: Map<string, string>;
  /** The notification targets of each cluster. */
  notifiers?: Map<string, readonly KnownNotifier[]>;
  /** The interval of each cluster that has scheduled backups. */
  backupEveryMs?: Map<string, number | undefined>;
  /** Pairs of names that refer to one cluster. */
  sameKubeconfig?: [string, string][];
  /** Temporal settings from the inventory, if any. */
  temporal?: { profile?: string; webUi?: string };
}

export interface KnownNotifier {
  name: string;
  kind: NotifierKind;
}

export interface Context {
  io: Io;
  options: GlobalOptions;
  /** Polling interval while following a run. */
  pollMs: number;
  /** Runs another command line. Used by the demo. */
  runCommand(argv: readonly string[], io: Io): Promise<ExitCode>;
  /** Connects to Temporal on the first call and reuses the connection afterward. */
  connect(): Promise<Gateway>;
  /** Undefined if no inventory was specified or found. */
  inventory(): Promise<KnownClusters | undefined>;
}
