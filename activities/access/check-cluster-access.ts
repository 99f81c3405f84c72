import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { platformOf } from '../../domain/platform/index.ts';
import { describeMismatch, fixForMismatch, type Installation } from '../../domain/platform/installation.ts';
import { sentenceCase, shortListOf } from '../../domain/text.ts';
import { parseWorkers } from '../cluster/control-plane/parse/objects.ts';
import { askForInstallation } from '../cluster/platform/read-installation.ts';
import { verbatim } from '../common/redact.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import { withoutHostKey } from '../connections/node/known-hosts.ts';
import { listNodes, readVersion } from '../connections/objects/reads.ts';
import { checkApi } from './api.ts';
import { type AccessCheckOptions, checkEtcd, checkMaster } from './masters.ts';
import { checkBucket, checkSnapshotStorage } from './snapshot-storage.ts';

/** Checks that this host can reach the cluster and has the permissions that recoveries need. */
export async function checkClusterAccess(
  access: ClusterAccess,
  options: AccessCheckOptions = {},
): Promise<Check[]> {
  const nodes = Object.keys(access.cluster.masters);
  const [{ installation = {} }, masters, workers, api, version, bucket] = await Promise.all([
    askForInstallation(access),
    Promise.all(nodes.map((node) => checkMaster(access, node, options))),
    checkWorkerKeys(access),
    checkApi(access),
    checkKubernetesVersion(access),
    checkBucket(access),
  ]);
  const { cluster } = access;
  const { mismatch, externalEtcd, systemdEtcd } = installation;
  // On the wrong platform, report only the mismatch. The other checks would name the wrong programs and permissions.
  if (mismatch)
    return [
      wrong(
        'platform',
        sentenceCase(describeMismatch(cluster.name, cluster, mismatch)),
        fixForMismatch(cluster.name, mismatch),
      ),
    ];
  const checks = [...checkInstallation(installation), ...masters, ...workers, ...api, ...version];
  if (systemdEtcd) return [...checks, await checkSnapshotStorage(cluster, []), ...bucket];
  if (externalEtcd) return checks;
  const etcd = await checkEtcd(
    access,
    nodes.filter((_, at) => masters[at]?.state !== 'wrong'),
  );
  return [...checks, ...etcd.checks, await checkSnapshotStorage(cluster, etcd.sizes), ...bucket];
}

/**
 * Warns about an untested Kubernetes version. Returns no check if the API does not respond, because `checkApi` reports
 * that.
 */
async function checkKubernetesVersion(access: ClusterAccess): Promise<Check[]> {
  const { testedKubernetes } = platformOf(access.cluster);
  if (!testedKubernetes) return [];
  const version = await withApi(access, readVersion).catch(() => undefined);
  if (!version) return [];
  const { gitVersion = 'of an unknown version' } = version;
  const minor = Number(/^v1\.(\d+)\./.exec(gitVersion)?.[1]);
  const { oldest, newest } = testedKubernetes;
  if (minor >= oldest && minor <= newest) return [];
  const sentence = `Kubernetes ${verbatim(gitVersion, 60)} is outside the tested range, 1.${oldest} to 1.${newest}`;
  return [
    warning('kubernetes-version', sentence, 'Try the runbooks on a test cluster of this version first.'),
  ];
}

function checkInstallation({ externalEtcd, systemdEtcd, upgrade, manifestErrors }: Installation): Check[] {
  const checks = [
    externalEtcd &&
      warning(
        'external-etcd',
        `etcd ${systemdEtcd ? 'runs under systemd' : 'is external'}, so the etcd runbooks do not apply`,
        systemdEtcd
          ? 'Backups and the other runbooks work. To restore a backup, see `cpr explain systemd-etcd`.'
          : 'Monitor and back up etcd separately. The other runbooks work.',
      ),
    manifestErrors &&
      warning(
        'manifests',
        sentenceCase(manifestErrors.map(({ fact }) => fact).join('; ')),
        'Runbooks that change these masters are refused: see `cpr explain ManifestUnreadable`.',
      ),
    upgrade &&
      warning(
        'upgrade',
        `An upgrade is not finished: ${upgrade.map(({ fact }) => fact).join('; ')}`,
        'Finish it on every master. Until then, some runbooks are refused: see `cpr explain UpgradeUnfinished`.',
      ),
  ];
  return checks.filter((check) => check !== undefined);
}

/**
 * NodeCertificates and KubeletRestart reach worker nodes over SSH. Other checks report a broken API or SSH
 * configuration.
 */
async function checkWorkerKeys(access: ClusterAccess): Promise<Check[]> {
  const { cluster, signal } = access;
  if (cluster.nodeAccess === 'pod') return [];
  const nodes = await withApi(access, listNodes).catch(() => []);
  const workers = parseWorkers(nodes, Object.keys(cluster.masters)).map(({ name }) => name);
  const missing = await withoutHostKey(cluster, workers, signal).catch(() => undefined);
  if (!missing || workers.length === 0) return [];
  if (missing.length === 0)
    return [good('host-keys', `Worker nodes: ${workers.length} of ${workers.length} host keys known`)];
  const message = `Worker nodes: no host key for ${missing.length} of ${workers.length} (${shortListOf(missing)}), so no runbook can repair them`;
  return [warning('host-keys', message, `\`cpr setup ${cluster.name}\` collects the host keys.`)];
}
