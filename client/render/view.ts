import type { Style } from './text.ts';

/** Length of the digest prefix that users and scripts pass. */
export const SHORT_DIGEST = 12;

export interface View {
  /** Milliseconds since the epoch. */
  now: number;
  /** `-o wide`. */
  wide: boolean;
  style: Style;
  /** The run's page in the Web UI, if its URL is known. */
  page?: string | undefined;
  /** Omits the `cpr report` hint, because `cpr report` cannot find this run. */
  hidesReport?: boolean;
  /** Omits the `cpr diagnose` hint at a failed step, because that command cannot reach this cluster. */
  hidesDiagnose?: boolean;
  /** The command continues with the repair, so a diagnosis need not say how to start it. */
  isRepairNext?: boolean;
}
