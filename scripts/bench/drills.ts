import { loadavg } from 'node:os';
import { SERVER_CA } from '../../lab/cluster/certificates/cluster-pki.ts';
import { on } from '../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../lab/host/wait.ts';
import { joinConfig } from '../../lab/kubeadm/config.ts';
import { AUDIT_POLICY } from '../../lab/kubeadm/paths.ts';
import { kubeadm } from '../../lab/kubeadm/run.ts';
import type { Lab } from '../../lab/lab.ts';
import { identityOf } from '../../test/lab/support/backups/backup-lab.ts';
import { giveFile, restoreWithoutCpr, takeBackup } from '../../test/lab/support/drills/backups.ts';
import { bootBlankMachine, localKubectl } from '../../test/lab/support/drills/machines.ts';
import { installCpr, newPerson } from '../../test/lab/support/rescue/person.ts';
import { approve } from '../../test/lab/support/rescue/rescue-lab.ts';
import { medianOfThree, type RepairTimes } from './repair-times.ts';

/**
 * Reinstalls a master, and brings it back with `cpr rescue` and with a script. With three masters that is a
 * replacement, and with one a rebuild. Both are timed until the same end state, cpr from the approval.
 */
export async function measureDrill(lab: Lab, say: (text: string) => void): Promise<RepairTimes[]> {
  say('Installing the package');
  const path = await installCpr();
  return [await medianOfThree(() => measureOnce(lab, path, say))];
}

async function measureOnce(lab: Lab, path: string, say: (text: string) => void): Promise<RepairTimes> {
  const person = await newPerson(lab, path);
  const node = lab.masters.at(-1)!;
  const backup = lab.masters.length === 1 ? (await takeBackup(lab)).path : undefined;
  const runbook = backup ? 'ControlPlaneRebuild' : 'MasterReplacement';
  if (backup) {
    giveFile(person, identityOf(lab), 'key');
    giveFile(person, backup, 'backup.age');
  }
  say(runbook);
  await bootBlankMachine(lab, node);
  person.trustHostKeys();
  const terminal = person.start(
    `cpr rescue core@${lab.address('master-0')} ${backup ? '--from backup.age --backup-key key' : `--replace ${node}`}`,
  );
  await approve(terminal, runbook);
  const runbookMs = await timeUntilServing(lab, node, () => terminal.expect(/▸[^\n]*Verify/));
  await terminal.exits(0);
  say('The script');
  await bootBlankMachine(lab, node);
  const scriptMs = await timeUntilServing(lab, node, () =>
    backup ? restoreWithoutCpr(lab, backup) : replaceManually(lab, node),
  );
  return { fault: runbook, scriptMs, runbookMs, load: loadavg()[0] ?? 0 };
}

/** Until the master's own API server shows that it is Ready, and that a controller manager has been active since. */
async function timeUntilServing(lab: Lab, node: string, repair: () => Promise<void>): Promise<number> {
  const began = Date.now();
  await repair();
  const script = `${localKubectl} get --raw /readyz >&2; ${localKubectl} get node ${node} | grep -w Ready >&2
    ${localKubectl} -n kube-system get lease kube-controller-manager -o jsonpath={.spec.renewTime}`;
  const isServing = async () =>
    Date.parse((await lab.sh(node, ['bash', '-ec', script])).stdout) > began || 'not yet';
  await waitUntil(`${node} serves`, isServing, { withinMs: 300_000, everyMs: 500 });
  return Date.now() - began;
}

async function replaceManually(lab: Lab, node: string): Promise<void> {
  const sh = (where: string, script: string) => on(lab, where, 'bash', '-ec', script);
  await lab.etcdctl('master-0', ['snapshot', 'save', '/var/tmp/snapshot.db']);
  const member = (await lab.etcdctl('master-0', ['member', 'list']))
    .split('\n')
    .find((line) => line.includes(node))!;
  await lab.etcdctl('master-0', ['member', 'remove', member.split(',')[0]!]);
  await lab.kubectl(['delete', 'node', node]);
  const config = await lab.kubectl([
    '-n',
    'kube-system',
    'get',
    'configmap',
    'kubeadm-config',
    '-o',
    'jsonpath={.data.ClusterConfiguration}',
  ]);
  const uploaded = await kubeadm(
    lab.settings,
    'master-0',
    ['init', 'phase', 'upload-certs', '--upload-certs'],
    { config },
  );
  const token = (await sh('master-0', 'kubeadm token create')).trim();
  await sh(
    node,
    `mkdir -p /etc/kubernetes; base64 -d >${AUDIT_POLICY} <<<${await sh('master-0', `base64 -w0 ${AUDIT_POLICY}`)}`,
  );
  const join = {
    apiUrl: lab.apiUrl,
    ca: lab.pki.read(SERVER_CA),
    token,
    certificateKey: /[0-9a-f]{64}/.exec(uploaded)?.[0],
  };
  await kubeadm(lab.settings, node, ['join'], { config: joinConfig(lab, join) });
  await sh('master-0', `kubeadm token delete ${token}`);
}
