import { backupDirectory } from '../../cluster/kubelet/names.ts';
import { listOf } from '../../text.ts';
import { type KubeletCase, rungOf } from '../plan/case.ts';
import type { KubeletStep } from '../stage.ts';
import { backToCredential } from './restart.ts';

const becomesItself = (found: KubeletCase) => rungOf(found) !== 'R4b';

const aWordAboutThisRun = 'not needed: a word about this run, in its own directory';

export const verify: KubeletStep = {
  id: 'verify',
  title: 'Check that the node is healthy and stays so',
  needed: becomesItself,
  text: ({ node, pins }) => ({
    sentence: `Prove that ${node} is itself again, and that it stays so`,
    proof: `identity, kubeconfig, lease, Ready, every mirror pod${pins.etcdWasUnhealthy ? '' : ', etcd'} and API server, held for the soak time`,
  }),
  script: 'observe-kubelet.sh',
  verifies: true,
  act: (stage) => stage.prove('recovered'),
  startsOver: { from: backToCredential, after: ['IdentityMissing'] },
  advice: ({ target }, errorType) =>
    errorType === 'IdentityMissing'
      ? `The kubelet on ${target} has no valid certificate of its own yet. See why (journalctl -u kubelet). A retry renews the bootstrap credential if it has expired, and restarts the kubelet once more.`
      : undefined,
};

export const verifyServing: KubeletStep = {
  id: 'verify-serving',
  title: 'Check that the node serves again',
  needed: (found) => !becomesItself(found),
  text: ({ node, pins }) => ({
    sentence: `Prove that ${node} serves again, though not yet as itself`,
    changes: {
      what: `${backupDirectory(pins.runId)}/concluded`,
      from: 'absent',
      to: '`left owing`, once all of it is proved',
    },
    undo: aWordAboutThisRun,
    proof: 'lease, Ready, every mirror pod, etcd and API server, held for the soak time',
  }),
  script: 'conclude-run.sh',
  verifies: true,
  act: async (stage) => {
    const report = await stage.prove('serving');
    await stage.conclude('left owing');
    return report;
  },
};

export const verifyGraduated: KubeletStep = {
  id: 'verify-graduated',
  title: 'Check that nothing temporary is left',
  needed: becomesItself,
  text: ({ node, pins }) => ({
    sentence: `Prove that nothing temporary and no admin credential is left on ${node}`,
    changes: {
      what: `${backupDirectory(pins.runId)}/concluded`,
      from: 'absent',
      to: '`healed`, once all of it is proved; a copy of a token that expires leaves the backup',
    },
    undo: aWordAboutThisRun,
    proof: `all of verify again; ${pins.bootstrapOwed ? 'the bootstrap file is owed, and not judged' : 'a durable bootstrap file'}; no other credential under the kubelet’s directories or in our backups`,
  }),
  script: 'conclude-run.sh',
  verifies: true,
  act: async (stage) => {
    const report = await stage.prove('graduated');
    await stage.conclude('healed');
    return report;
  },
};

export const verifyPlatform: KubeletStep = {
  id: 'verify-platform',
  title: 'Check that the operators are healthy',
  needed: (found) => becomesItself(found) && found.pins.platform === true,
  text: ({ node, pins: { unwellBefore } }) => ({
    sentence: `Prove that the operators are settled about ${node}`,
    proof: `guards ready, no installer pod unacknowledged, revisions equal, no operator degraded${unwellBefore ? ` (except ${listOf(unwellBefore)}: unwell since before ${node} was)` : ''}, metal3 available`,
    skipMeans: 'the node is itself again, and what the operators make of it is left to a person.',
  }),
  verifies: true,
  act: (stage) => stage.provePlatform(),
};
