import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatDuration } from '../../../domain/text.ts';
import { during } from '../../../lib/progress.ts';
import { succeeds } from '../../../lib/wait.ts';
import { CONTROL_PLANE } from '../../base/images.ts';
import { credentialIn } from '../../cluster/node-files/kubeconfig.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting, waitUntil } from '../../host/wait.ts';
import { hasV1beta4, signingConfig } from '../../kubeadm/config.ts';
import { BOOTSTRAP_KUBELET_CONF, INIT_NODE, layoutOf } from '../../kubeadm/paths.ts';
import { kubeadm } from '../../kubeadm/run.ts';
import { waitForSsh } from '../../node/ssh.ts';
import type { Fault, FaultOptions, FaultTexts } from '../fault.ts';
import { isOwnIdentity, putCertificate, removeCertificates } from '../shared/kubelet-credential.ts';
import { restartKubelet, startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { journalShows } from '../shared/node-files.ts';
import {
  isApiServerReady,
  leaseOf,
  on,
  renewsItsLease,
  repairing,
  showNodeNotReady,
} from '../shared/node-health.ts';
import { powerOff, switchOn } from '../shared/power.ts';
import { restartContainers, STATIC_PODS, untilAllHealthy } from './control-plane.ts';

const YEAR_SECONDS = 365 * 24 * 3600;
/** kubeadm accepts a negative validity period, and a certificate starts with its CA, which is backdated. */
const PAST_SECONDS = -60;
const EXPIRED_IN_JOURNAL = /existing bootstrap client certificate.* is expired/;

const BOOTSTRAP_TOKENS =
  '/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken';

export const kubeletCertificateMissing = certificateFault({
  name: 'kubelet-certificate-missing',
  sentence: "The kubelet's client certificate is missing, and there is no bootstrap kubeconfig or token.",
  symptom:
    'The kubelet exits every 10 s with "unable to load bootstrap kubeconfig"; the Node becomes Unknown after 45 s, and ' +
    'the static pods keep running.',
  spoil: removeCertificates,
  seen: /unable to load bootstrap kubeconfig/,
});

export const kubeletCertificateExpired = certificateFault({
  name: 'kubelet-certificate-expired',
  sentence: "The kubelet's client certificate has expired, and there is no bootstrap kubeconfig or token.",
  symptom:
    'The kubelet logs "part of the existing bootstrap client certificate … is expired" and exits every 10 s; the Node ' +
    'becomes Unknown after 45 s, and the static pods keep running.',
  spoil: (lab, node) => issueKubeletCertificate(lab, node, PAST_SECONDS),
  seen: EXPIRED_IN_JOURNAL,
});

interface CertificateFault extends FaultTexts {
  /** Changes files while the kubelet is stopped. */
  spoil: (lab: Lab, node: string) => Promise<void>;
  /** The resulting message in the kubelet journal. */
  seen: RegExp;
}

function certificateFault({ spoil, seen, ...texts }: CertificateFault): Fault {
  return {
    ...texts,
    onWorkers: true,
    heal: 'Issue a new client certificate with kubeadm, and restart the kubelet.',

    async break(lab, node, options) {
      const { progress, signal } = options;
      const since = new Date();
      await during(progress, `${node}: client certificate modified, tokens deleted`, async () => {
        // The tokens of the installation expire after a day. Another fault may have taken the API down.
        await succeeds(lab.api.send('DELETE', BOOTSTRAP_TOKENS));
        await stopKubelet(lab, node);
        await on(lab, node, 'rm', '-f', BOOTSTRAP_KUBELET_CONF);
        await spoil(lab, node);
        await startKubelet(lab, node);
      });
      const wait = { withinMs: 2 * 60_000, signal, usually: '2 s' };
      await showWaiting(
        progress,
        `${node}: the kubelet cannot start`,
        () => journalShows(lab, node, seen, since),
        wait,
      );
      await showNodeNotReady(lab, node, options);
    },

    healByForce: repairing(async (lab, node, { signal }) => {
      await issueKubeletCertificate(lab, node, YEAR_SECONDS, signal);
      await restartKubelet(lab, node);
    }),
  };
}

/** Replaces the kubelet's client certificate with one that expires in `seconds`. Needs no API. */
async function issueKubeletCertificate(
  lab: Lab,
  node: string,
  seconds: number,
  signal?: AbortSignal,
): Promise<void> {
  const signer = lab.masters.includes(node) ? node : INIT_NODE;
  const args = [
    'kubeconfig',
    'user',
    '--org=system:nodes',
    `--client-name=system:node:${node}`,
    `--validity-period=${seconds}s`,
  ];
  const config = signingConfig(lab, seconds);
  const { cert, key } = credentialIn(await kubeadm(lab.settings, signer, args, { config, signal }));
  await putCertificate(lab, node, `${cert}${key}`);
}

const EXPIRING_SECONDS = 20 * 24 * 3600;
/** Validity periods to try. The control plane must restart within the period, which takes longer on a busy machine. */
const SHORT_SECONDS = [30, 60, 180];

const heal = 'Renew the certificates with kubeadm on every master, and restart the control plane.';

export const certificatesExpired: Fault = {
  name: 'certificates-expired',
  onAllMasters: true,
  sentence:
    "All of kubeadm's certificates and kubeconfigs expired while the cluster was running; the CAs are valid.",
  symptom:
    'kubectl reports an expired certificate; the containers keep running and /readyz reports ok, but the controller ' +
    'manager and the scheduler lose their leases.',
  heal,

  async break(lab, _node, options) {
    const { progress, signal } = options;
    if ((await allExpired(lab)) === true) return;
    await restartWithShortValidity(lab, options);
    const wait = { withinMs: 4 * 60_000, signal, usually: '20 s' };
    await showWaiting(progress, 'certificates expired', () => allExpired(lab), wait);
  },

  healByForce: renewAll,
};

export const certificatesExpiring: Fault = {
  name: 'certificates-expiring',
  onAllMasters: true,
  sentence: "All of kubeadm's certificates and kubeconfigs expire in 20 days.",
  symptom: 'None yet; kubeadm certs check-expiration shows a residual time of 19 days.',
  heal,

  async break(lab, _node, options) {
    await untilWorking(lab, await renewAndRestart(lab, EXPIRING_SECONDS, CONTROL_PLANE, options), options);
  },

  healByForce: renewAll,
};

export const certificatesExpiredAfterShutdown: Fault = {
  name: 'certificates-expired-after-shutdown',
  onAllMasters: true,
  sentence:
    "The cluster was off while all of kubeadm's certificates and the kubelets' client certificates expired.",
  symptom:
    'No container runs, and port 6443 refuses connections; every kubelet exits on startup because its client ' +
    'certificate is expired and it has no bootstrap kubeconfig.',
  heal: 'Renew the certificates with kubeadm, issue new kubelet certificates, and restart the kubelets.',

  async break(lab, _node, { progress, signal }) {
    const nodes = [...lab.masters, ...lab.workers];
    await during(progress, 'certificates replaced with expired ones', () =>
      Promise.all(
        nodes.map(async (node) => {
          await stopKubelet(lab, node);
          await issueKubeletCertificate(lab, node, PAST_SECONDS, signal);
          if (lab.masters.includes(node)) await renew(lab, node, PAST_SECONDS, signal);
        }),
      ),
    );
    await during(progress, 'all nodes powered off and on', async () => {
      await powerOff(lab, nodes);
      for (const node of nodes) await switchOn(lab, node);
      for (const node of nodes) await waitForSsh(lab.settings, node, signal);
    });
    const probe = async () => {
      for (const node of nodes) {
        const logged = await journalShows(lab, node, EXPIRED_IN_JOURNAL, 'boot');
        if (logged !== true) return `${node}: ${logged}`;
        if ((await lab.containers(node)).length > 0) return `${node} runs containers`;
      }
      return allExpired(lab);
    };
    await showWaiting(progress, 'no kubelet can start', probe, {
      withinMs: 2 * 60_000,
      signal,
      usually: '5 s',
    });
  },

  healByForce: renewAll,
};

/** The components must have loaded the certificates and be running when they expire. */
async function restartWithShortValidity(lab: Lab, options: FaultOptions): Promise<void> {
  const { progress, signal } = options;
  for (const seconds of SHORT_SECONDS) {
    const expiry = Date.now() + seconds * 1000;
    const since = await renewAndRestart(lab, seconds, CONTROL_PLANE, options);
    const probe = async () => {
      await Promise.all(lab.masters.map((master) => isApiServerReady(lab, master)));
      const leases = await Promise.all(lab.masters.map((master) => renewsItsLease(lab, master, since)));
      return leases.find((renewed) => renewed !== true) ?? true;
    };
    const wait = { withinMs: Math.max(expiry - Date.now(), 0), signal };
    if (await succeeds(waitUntil('control plane running', probe, wait))) return;
    signal?.throwIfAborted();
    progress.say(`The control plane did not restart within ${seconds} s.`);
  }
  throw new Error('The control plane did not restart before its certificates expired.');
}

async function allExpired(lab: Lab): Promise<true | string> {
  for (const master of lab.masters) {
    const { validTo } = new X509Certificate(
      await on(lab, master, 'cat', `${layoutOf(lab).pki}/apiserver.crt`),
    );
    // Certificates have whole seconds, and are valid through the last one.
    if (Date.parse(validTo) + 1000 > Date.now()) return `${master}: valid until ${validTo}`;
  }
  return !(await succeeds(lab.api.get('/readyz'))) || 'the API still responds';
}

async function renewAll(lab: Lab, _node: string, options: FaultOptions): Promise<void> {
  for (const node of [...lab.masters, ...lab.workers]) {
    if (await isOwnIdentity(lab, node)) continue;
    await issueKubeletCertificate(lab, node, YEAR_SECONDS, options.signal);
    if (lab.workers.includes(node)) await restartKubelet(lab, node);
  }
  await untilWorking(lab, await renewAndRestart(lab, YEAR_SECONDS, STATIC_PODS, options), options);
}

/** Resolves to a time at which none of the old containers was running. */
async function renewAndRestart(
  lab: Lab,
  seconds: number,
  containers: readonly string[],
  { progress, signal }: FaultOptions,
): Promise<Date> {
  await during(progress, `certificates issued for ${formatDuration(seconds * 1000)}`, async () => {
    await Promise.all(lab.masters.map((master) => renew(lab, master, seconds, signal)));
    await Promise.all(lab.masters.map((master) => restartContainers(lab, master, containers)));
  });
  return new Date();
}

/** Replaces the files, and restarts nothing. */
export async function renew(
  lab: Lab,
  master: string,
  seconds = YEAR_SECONDS,
  signal?: AbortSignal,
): Promise<void> {
  const config = signingConfig(lab, seconds);
  await kubeadm(lab.settings, master, ['certs', 'renew', 'all'], { config, signal });
  if (hasV1beta4(lab) || seconds === YEAR_SECONDS) return;
  const script = await readFile(join(import.meta.dirname, 'set-expiry.sh'), 'utf8');
  await on(lab, master, 'bash', '-c', script, 'set-expiry', String(seconds));
}

/** Nodes and pods look healthy even if the controllers cannot authenticate, so also check their leases. */
async function untilWorking(lab: Lab, since: Date, options: FaultOptions): Promise<void> {
  await untilAllHealthy(lab, since, options);
  const probe = async () => {
    for (const name of ['kube-controller-manager', 'kube-scheduler']) {
      const { renewTime = '' } = await leaseOf(lab, 'kube-system', name);
      if (!(new Date(renewTime) >= since)) return `${name} has not renewed its lease`;
    }
    return true as const;
  };
  const wait = { withinMs: 3 * 60_000, signal: options.signal, usually: '15 s' };
  await showWaiting(options.progress, 'controller manager and scheduler lead', probe, wait);
}
