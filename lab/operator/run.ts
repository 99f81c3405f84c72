import { readFileSync } from 'node:fs';
import { openApi } from '../cluster/api/client.ts';
import { SERVER_CA } from '../cluster/certificates/cluster-pki.ts';
import { type Lab, type LabState, stateFile } from '../handle.ts';
import { readDelays } from '../platform/delays.ts';
import { makeOperatorObjects } from './install.ts';
import { awaitRestart, holdLease } from './leader-election.ts';
import { runOperator } from './operator.ts';
import { ETCD, type EtcdResource } from './own-status.ts';
import { type ProfileName, PROFILES } from './rules/profiles.ts';

export interface EtcdOperatorOptions {
  lab: Lab;
  profile: ProfileName;
  signal: AbortSignal;
  write: (line: string) => void;
}

/**
 * Stands in for OpenShift's cluster-etcd-operator until the signal aborts or it must restart. All state except caches
 * is in the API, so it can be killed and restarted at any time, like the real operator.
 */
export async function runEtcdOperator({ lab, profile, signal, write }: EtcdOperatorOptions): Promise<void> {
  const { settings, pki } = lab;
  const log = (line: string) => write(`${new Date().toISOString()} etcd-operator: ${line}`);
  const { foundations } = JSON.parse(readFileSync(stateFile(settings), 'utf8')) as LabState;
  const token = await makeOperatorObjects(lab.api, foundations.etcdImage, log, signal);
  if (token === undefined) return;
  const api = openApi(settings, pki.read(SERVER_CA), { token });
  const resource = await api.get<EtcdResource>(ETCD);
  const leadership = new AbortController();
  const operator = runOperator({
    api,
    profile: PROFILES[profile],
    resource,
    images: foundations,
    delays: () => readDelays(settings),
    pki,
    log,
    signal: leadership.signal,
  });
  await Promise.all([operator, holdLease(api, signal).finally(() => leadership.abort())]);
  if (signal.aborted) return;
  log('leader election lost');
  await awaitRestart(lab, signal);
}
