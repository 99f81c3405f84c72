import { testFaultPairs } from '../support/fault-pairs.ts';

// One fault for each runbook. test/lab/campaigns/fault-pairs.test.ts has every pair.
testFaultPairs([
  'certificates-expired',
  'kubelet-anonymous',
  'kubelet-hung',
  'etcd-full',
  'etcd-data-lost',
  'etcd-quorum-lost',
]);
