import type { PlatformView } from '../../cluster/platform-view.ts';
import { existing } from '../../cluster/reading.ts';
import { preflightFailure, type PreflightFailure } from '../refusals.ts';

/** The pools of masters and arbiters. All other pools contain only worker nodes. */
const poolsOfMasters = ['master', 'arbiter'];

/** Upgrades and machine config rollouts restart masters. The caller must check that both readings are known. */
export function checkUpdates({
  version,
  pools,
}: Required<Pick<PlatformView, 'version' | 'pools'>>):
  | PreflightFailure<'UpgradeInProgress' | 'MachineConfigRollOut'>
  | undefined {
  const release = existing(version);
  if (release && (release.state !== 'Completed' || release.progressing)) {
    const fact = `ClusterVersion: ${release.version} ${release.state} since ${release.since}`;
    const because = 'an upgrade is in progress, which restarts masters';
    return preflightFailure('UpgradeInProgress', because, [{ fact, source: version.source }]);
  }
  const updating = (existing(pools) ?? []).filter(
    (pool) => pool.updating && poolsOfMasters.includes(pool.name),
  );
  if (updating.length === 0) return undefined;
  const evidence = updating.map(({ name, since }) => ({
    fact: `MachineConfigPool ${name} updating since ${since}`,
    source: pools.source,
  }));
  const because = 'a new machine configuration is being rolled out, which reboots nodes';
  return preflightFailure('MachineConfigRollOut', because, evidence);
}
