/** A condition that must hold after a recovery. `fault` is why it does not, or undefined if it holds. */
export interface Claim {
  claim: string;
  fault: string | undefined;
}

/** One sentence per postcondition. The recovery succeeded only if `missing` is empty. */
export interface Proved {
  proofs: string[];
  missing: string[];
}

export function prove(claims: Claim[]): Proved {
  return {
    proofs: claims.filter(({ fault }) => fault === undefined).map(({ claim }) => claim),
    missing: claims.flatMap(({ claim, fault }) =>
      fault === undefined ? [] : [`could not verify that ${claim}: ${fault}`],
    ),
  };
}

export function faultOf(faults: string[]): string | undefined {
  return faults.length === 0 ? undefined : faults.join('; ');
}
