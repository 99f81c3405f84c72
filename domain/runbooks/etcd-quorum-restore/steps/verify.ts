import { platformOf } from '../../../platform/index.ts';
import {
  endsHealthy,
  masterCount,
  type QuorumParameters,
  type QuorumStep,
  remainingAlarms,
} from '../plan/parameters.ts';
import { inWords } from '../plan/text.ts';
import { restoreOn } from '../platforms.ts';

export const verifyServing: QuorumStep = {
  id: 'verify-serving',
  title: 'Verify that API servers and controllers match etcd',
  when: ({ pins }) => remainingAlarms(pins).length === 0,
  text: ({ pins }) => {
    const andMembers = masterCount(pins) === 1 ? '' : ', and that all members agree';
    return {
      sentence: `Verify that API servers and controllers match etcd${andMembers}`,
      undo: 'not needed: the probe, an empty ConfigMap in kube-system, is deleted within seconds',
      proof: `names and versions match for eight kinds of objects, queried on each master with its own ${platformOf(pins).layout.adminKubeconfigName}`,
    };
  },
  script: 'compare-api.sh',
  alsoRuns: ['probe-controller.sh', 'hash-etcd.sh'],
  verifies: true,
  advice: () =>
    'If an API server differs from etcd, find and stop any old member that is still running. Then restart that API server and the controllers (`crictl stop`), and retry. If a lease is not renewed or controllers do not react, run `cpr diagnose` to find out why.',
};

/** A single member needs no separate check, because `verify-serving` already covers it. */
export function verifiesMembers(params: QuorumParameters): boolean {
  return endsHealthy(params) && masterCount(params) > 1;
}

export const verifyMembers: QuorumStep = {
  id: 'verify',
  title: ({ pins }) => `Verify that all ${inWords(pins)} members are healthy`,
  when: ({ pins }) => verifiesMembers(pins),
  text: ({ pins }) => ({
    sentence: restoreOn(pins).verifyMembers.sentence(inWords(pins)),
    proof: 'the success criteria of EtcdRecovery hold for the soak time',
  }),
  alsoRuns: ['observe-etcd.sh'],
  verifies: true,
  advice: ({ pins }) => restoreOn(pins).verifyMembers.advice,
};

export const verifyPlatform: QuorumStep = {
  id: 'verify-platform',
  title: ({ pins }) => restoreOn(pins).verifyPlatform.title,
  when: ({ pins }) => pins.restore !== undefined && endsHealthy(pins),
  text: ({ pins }) => restoreOn(pins).verifyPlatform.text,
  alsoRuns: ['observe-kubelet.sh'],
  verifies: true,
  advice: ({ pins }) =>
    `etcd and the API work. ${restoreOn(pins).afterwards} Then retry, or skip this step if ${restoreOn(pins).verifyPlatform.skipIf}.`,
};
