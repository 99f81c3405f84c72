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
  when: ({ pins: params }) => remainingAlarms(params).length === 0,
  text: ({ pins: params }) => {
    const andMembers = masterCount(params) === 1 ? '' : ', and that all members agree';
    return {
      sentence: `Verify that API servers and controllers match etcd${andMembers}`,
      undo: 'not needed: the probe, an empty ConfigMap in kube-system, is deleted within seconds',
      proof: `names and versions match for eight kinds of objects, queried on each master with its own ${platformOf(params).layout.adminKubeconfigName}`,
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
  title: ({ pins: params }) => `Verify that all ${inWords(params)} members are healthy`,
  when: ({ pins: params }) => verifiesMembers(params),
  text: ({ pins: params }) => ({
    sentence: restoreOn(params).verifyMembers.sentence(inWords(params)),
    proof: 'the success criteria of EtcdRecovery hold for the soak time',
  }),
  alsoRuns: ['observe-etcd.sh'],
  verifies: true,
  advice: ({ pins: params }) => restoreOn(params).verifyMembers.advice,
};

export const verifyPlatform: QuorumStep = {
  id: 'verify-platform',
  title: ({ pins: params }) => restoreOn(params).verifyPlatform.title,
  when: ({ pins: params }) => params.restore !== undefined && endsHealthy(params),
  text: ({ pins: params }) => restoreOn(params).verifyPlatform.text,
  alsoRuns: ['observe-kubelet.sh'],
  verifies: true,
  advice: ({ pins: params }) =>
    `etcd and the API work. ${restoreOn(params).afterwards} Then retry, or skip this step if ${restoreOn(params).verifyPlatform.skipIf}.`,
};
