/** A condition that must hold after a recovery. `fault` is why it does not, or undefined if it holds. */
export interface Postcondition {
  claim: string;
  fault: string | undefined;
}

/** One sentence per postcondition. The recovery succeeded only if `missing` is empty. */
export interface VerificationResult {
  proofs: string[];
  missing: string[];
}

export function evaluatePostconditions(postconditions: Postcondition[]): VerificationResult {
  return {
    proofs: postconditions.filter(({ fault }) => fault === undefined).map(({ claim }) => claim),
    missing: postconditions.flatMap(({ claim, fault }) =>
      fault === undefined ? [] : [`could not verify that ${claim}: ${fault}`],
    ),
  };
}

export function faultOf(faults: string[]): string | undefined {
  return faults.length === 0 ? undefined : faults.join('; ');
}
