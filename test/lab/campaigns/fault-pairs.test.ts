import { testFaultPairs } from '../../temporal/support/fault-pairs.ts';

// These run on the simulator, but take too long for `npm test`.
testFaultPairs();
