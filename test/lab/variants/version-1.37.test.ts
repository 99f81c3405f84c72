import { testVersion } from '../support/kubeadm/versions.ts';

await testVersion('1.37');
