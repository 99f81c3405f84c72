import { describeSecondFaults } from '../support/second-fault.ts';

describeSecondFaults();
