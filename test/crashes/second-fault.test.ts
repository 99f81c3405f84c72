import { describeSecondFaults } from '../temporal/support/second-fault.ts';

describeSecondFaults([
  'new bootstrap token',
  'local CA',
  'admin bootstrap',
  'corrupt data',
  'another address',
]);
