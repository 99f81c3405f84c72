import {
  apiServerHealthy,
  type Condition,
  copyStep,
  defineRunbook,
  etcdHealthy,
  nodeReady,
  once,
  onEachMaster,
  scriptCondition,
  scriptStep,
  verifyStep,
} from 'control-plane-recovery';

/** An API server that is not in the inventory would never get the new key. */
const inventoryIsComplete: Condition = {
  description: 'the inventory lists every master',
  advice: 'Add the missing masters with `cpr setup`.',
  check(_master, { workers }) {
    if (!workers?.known) return workers?.why ?? 'the Nodes were not listed';
    const missing = workers.value.filter(({ isMaster }) => isMaster).map(({ name }) => name);
    return missing.length === 0 || `it lacks ${missing.join(', ')}`;
  },
};

const configurationIsUnderstood = scriptCondition({
  description: 'the encryption configuration can take the new key',
  script: 'check-configuration.sh',
  timeoutSeconds: 120,
});
const keyExists = scriptCondition({ description: 'the new key exists', script: 'check-key.sh' });
const secretsUseNewKey = scriptCondition({
  description: 'every Secret in etcd is encrypted with the new key',
  script: 'check-storage.sh',
  timeoutSeconds: 120,
});

/** The stages are described in common.sh. */
function inStage(description: string, ...stages: ('original' | 'added' | 'promoted' | 'final')[]) {
  return scriptCondition({ description, script: 'check-stage.sh', args: stages, timeoutSeconds: 120 });
}

const readsWithBothKeys = inStage('the API server reads with the old and the new key', 'added', 'promoted');
const writesWithOldKey = inStage('the API server writes with the old key', 'original', 'added');
const writesWithNewKey = inStage('the API server writes with the new key', 'promoted', 'final');
const hasOnlyNewKey = inStage('the API server reads every Secret without the old keys', 'final');

/**
 * Follows "Rotate a decryption key" in https://kubernetes.io/docs/tasks/administer-cluster/encrypt-data/.
 *
 * Every API server can read every Secret at all times, because of two rules that also bind the rollbacks. A master
 * writes with a key only if all masters can read with it. A master drops a key only if no master writes with it and no
 * stored Secret needs it.
 */
export const rotateEncryptionKey = defineRunbook({
  name: 'RotateEncryptionKey',
  title: 'Rotate the key that encrypts Secrets',
  platforms: ['kubeadm'],
  severity: 'info',
  library: 'common.sh',
  parameters: {
    keyName: { type: 'string', pattern: '[a-z][a-z0-9-]{0,39}', description: 'The name of the new key' },
    provider: {
      type: 'choice',
      choices: ['aescbc', 'aesgcm', 'secretbox'],
      default: 'aescbc',
      description: 'The provider that encrypts Secrets now',
    },
  },
  select: () => true,
  preflight: [nodeReady, etcdHealthy, apiServerHealthy, inventoryIsComplete, configurationIsUnderstood],
  summary: ({ nodes, parameters: { keyName, provider } }) => ({
    problem: `The ${provider} key that encrypts Secrets is due to be replaced.`,
    plan: `Add the key ${keyName} on every master, encrypt all Secrets with it, then remove the old keys.`,
    impact:
      nodes.length === 1
        ? 'The API is down three times for up to a minute, because this is the only master.'
        : 'Each API server restarts three times, while the others keep serving the API.',
    afterwards:
      "Store the new encryption configuration safely, and take a backup. Earlier backups need the old keys, which are in original.yaml in the run's directory on each master. Move that file to a safe place, then delete the directory.",
  }),
  steps: [
    once([
      scriptStep({
        id: 'generate',
        title: 'Generate the new key',
        script: 'generate-key.sh',
        changes: { what: "new-key in the run's directory", from: 'absent', to: '32 random bytes' },
        rollback: { script: 'discard-key.sh', description: 'the key is deleted' },
      }),
      verifyStep({ id: 'generated', title: 'Verify the new key', until: [keyExists] }),
    ]),
    onEachMaster([
      copyStep({ id: 'copy', title: 'Copy the new key', file: 'new-key' }),
      scriptStep({
        id: 'add',
        title: 'Add the new key',
        script: 'add-key.sh',
        // The rollback may have to rewrite every Secret.
        timeoutSeconds: 3600,
        changes: { what: 'the keys for Secrets', from: 'old', to: 'old, new' },
        rollback: {
          script: 'withdraw-key.sh',
          description: 'Secrets that use the new key are rewritten, and the original file is restored',
          checkOthers: [writesWithOldKey],
        },
      }),
      verifyStep({
        id: 'added',
        title: 'Verify the API server',
        until: [apiServerHealthy, readsWithBothKeys],
      }),
    ]),
    onEachMaster([
      scriptStep({
        id: 'promote',
        title: 'Write with the new key',
        script: 'promote-key.sh',
        checkOthers: [readsWithBothKeys],
        changes: { what: 'the keys for Secrets', from: 'old, new', to: 'new, old' },
        rollback: {
          script: 'demote-key.sh',
          description: 'the old key is first again',
          checkOthers: [readsWithBothKeys],
        },
      }),
      verifyStep({
        id: 'promoted',
        title: 'Verify the API server',
        until: [apiServerHealthy, writesWithNewKey],
      }),
    ]),
    once([
      scriptStep({
        id: 'rewrite',
        title: 'Rewrite all Secrets',
        script: 'rewrite-secrets.sh',
        timeoutSeconds: 3600,
        checkOthers: [writesWithNewKey],
        changes: {
          what: 'the Secrets in etcd',
          from: 'encrypted with any key',
          to: 'encrypted with the new key',
        },
        rollback: 'impossible',
      }),
      verifyStep({ id: 'rewritten', title: 'Verify the stored Secrets', until: [secretsUseNewKey] }),
    ]),
    onEachMaster([
      scriptStep({
        id: 'remove',
        title: 'Remove the old keys',
        script: 'remove-old-keys.sh',
        timeoutSeconds: 900,
        checkOthers: [writesWithNewKey],
        changes: { what: 'the keys for Secrets', from: 'new, old', to: 'new' },
        rollback: { script: 'restore-old-keys.sh', description: 'the old keys are restored, for reading' },
      }),
      verifyStep({ id: 'removed', title: 'Verify the API server', until: [apiServerHealthy, hasOnlyNewKey] }),
    ]),
  ],
});
