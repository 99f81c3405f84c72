/** Completes "Waiting …": it names the goal, because an unmet condition is normal while a step runs. */
export type WaitText = `for ${string}` | `until ${string}`;

const serviceBack = 'Service is back: ';

/** A progress text for the time between the first successful verification and the end of the soak time. */
export function serviceIsBack(restored: string): string {
  return `${serviceBack}${restored}. The rest of this step is verification.`;
}

export function saysServiceIsBack(progress: string): boolean {
  return progress.startsWith(serviceBack);
}

/** A condition that must hold after a recovery. `fault` is why it does not, or undefined if it holds. */
export interface Postcondition {
  claim: string;
  fault: string | undefined;
  /** The progress text, if "until" and the claim would read badly. */
  waiting?: WaitText;
}

/** One sentence per postcondition. The recovery succeeded only if `missing` is empty. */
export interface VerificationResult {
  proofs: string[];
  missing: string[];
  /** `missing` as progress. Absent if the postconditions could not be evaluated. */
  waiting?: WaitText[];
}

export function evaluatePostconditions(postconditions: Postcondition[]): VerificationResult {
  const unmet = postconditions.filter(({ fault }) => fault !== undefined);
  return {
    proofs: postconditions.filter(({ fault }) => fault === undefined).map(({ claim }) => claim),
    missing: unmet.map(({ claim, fault }) => `could not verify that ${claim}: ${fault}`),
    waiting: unmet.map(({ claim, fault, waiting }): WaitText => waiting ?? `until ${claim} (now: ${fault})`),
  };
}

export function faultOf(faults: string[]): string | undefined {
  return faults.length === 0 ? undefined : faults.join('; ');
}
