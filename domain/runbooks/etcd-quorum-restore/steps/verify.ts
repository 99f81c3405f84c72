import { platformOf } from '../../../platform/index.ts';
import type { ActivityResult } from '../../../run/activities.ts';
import { upTo } from '../../../run/context.ts';
import { shortListOf } from '../../../text.ts';
import { approvedInput, type QuorumContext, type QuorumStep } from '../context.ts';
import { endsHealthy, masterCount, type QuorumParameters, remainingAlarms } from '../plan/parameters.ts';
import { inWords } from '../plan/text.ts';
import { restoreOn } from '../platforms.ts';

export const verifyServing: QuorumStep = {
  id: 'verify-serving',
  title: 'Verify that API servers and controllers match etcd',
  when: ({ pins }) => remainingAlarms(pins).length === 0,
  text: ({ pins }) => ({
    sentence: `Verify that API servers and controllers match etcd${masterCount(pins) === 1 ? '' : ', and that all members agree'}`,
    undo: 'not needed: the probe, an empty ConfigMap in kube-system, is deleted within seconds',
    proof: `names and versions match for eight kinds of objects, queried on each master with its own ${platformOf(pins).layout.adminKubeconfigName}`,
  }),
  script: 'compare-api.sh',
  alsoRuns: ['probe-controller.sh', 'hash-etcd.sh'],
  verifies: true,
  run: async (context) => {
    // If the next step runs, the soak time belongs there, because the operator is still restarting members now.
    const soakMs = verifiesMembers(context.plan.pins) ? 0 : context.soakMs;
    context.memory.proofs = await verifyForSoakTime(context, 'proveQuorumServes', 15, soakMs);
    return verifiedResult(context.memory.proofs);
  },
  advice: () =>
    'If an API server differs from etcd, find and stop any old member that is still running. Then restart that API server and the controllers (`crictl stop`), and retry. If a lease is not renewed or controllers do not react, run `cpr diagnose` to find out why.',
};

/** The previous step says all there is to say about a single member. */
function verifiesMembers(params: QuorumParameters): boolean {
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
  run: async (context) => {
    const postconditions = await verifyForSoakTime(context, 'proveEtcdWhole', 30, context.soakMs);
    return withEarlier(context, postconditions);
  },
  advice: ({ pins }) => restoreOn(pins).verifyMembers.advice,
};

export const verifyPlatform: QuorumStep = {
  id: 'verify-platform',
  title: ({ pins }) => restoreOn(pins).verifyPlatform.title,
  when: ({ pins }) => pins.restore !== undefined && endsHealthy(pins),
  text: ({ pins }) => restoreOn(pins).verifyPlatform.text,
  alsoRuns: ['observe-kubelet.sh'],
  verifies: true,
  run: async (context) => {
    const { proofs, notReady } = await context.activities.provePlatformRestored(
      { ...approvedInput(context), soakMs: 0, timeoutMs: 30 * 60_000 },
      upTo(35),
    );
    const next = restoreOn(context.plan.pins).verifyPlatform.notReady(shortListOf(notReady));
    return { ...withEarlier(context, proofs), ...(notReady.length > 0 && { next }) };
  },
  advice: ({ pins }) =>
    `etcd and the API work. ${restoreOn(pins).afterwards} Then retry, or skip this step if ${restoreOn(pins).verifyPlatform.skipIf}.`,
};

function withEarlier({ memory }: QuorumContext, postconditions: string[]): ActivityResult {
  memory.proofs = [...(memory.proofs ?? []), ...postconditions];
  return { ...verifiedResult(postconditions), proofs: memory.proofs };
}

async function verifyForSoakTime(
  context: QuorumContext,
  proof: 'proveQuorumServes' | 'proveEtcdWhole',
  minutes: number,
  soakMs: number,
) {
  const timeoutMs = minutes * 60_000 + soakMs;
  const { proofs } = await context.activities[proof](
    { ...approvedInput(context), soakMs, timeoutMs },
    upTo(Math.ceil(timeoutMs / 60_000) + 25),
  );
  return proofs;
}

function verifiedResult(postconditions: string[]): ActivityResult {
  return { changed: false, sentence: `Verified: ${postconditions.join('; ')}`, proofs: postconditions };
}
