import { describeSecondFaults } from '../temporal/support/second-fault.ts';

describeSecondFaults('separate');
