import type { KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { posix } from 'node:path';
import { stringify } from 'yaml';
import { listOf } from '../../../../domain/text.ts';
import { certificatesIn } from '../../../../lib/pem.ts';
import { redact } from '../../../common/redact.ts';
import { type Comparison, fromBackup, wholeFile, writing } from './compare-file.ts';
import { compareKubeletServer } from './compare-kubelet-server.ts';
import { type Credential, matches, pairProblem, unusable } from './credentials.ts';
import type { KubeadmConfig } from './kubeadm-config.ts';

/** Checks that a master's certificates, keys and kubeconfigs fit together. Expiry has findings of its own. */

/** By CA: the certificates that it signs. A file's name, with `-` for `/`, is also the name of kubeadm's phase. */
const authorities = {
  ca: ['apiserver', 'apiserver-kubelet-client'],
  'front-proxy-ca': ['front-proxy-client'],
  'etcd/ca': ['etcd/server', 'etcd/peer', 'apiserver-etcd-client'],
};

/** By kubeconfig: the start of its user's name. */
const kubeconfigs = {
  'controller-manager': 'system:kube-controller-manager',
  scheduler: 'system:kube-scheduler',
  kubelet: 'system:node:',
  admin: 'kubernetes-admin',
};

const symptoms = ['x509', 'bad certificate', 'Unauthorized'];

interface Context {
  all: Map<string, Credential>;
  config: KubeadmConfig;
  /** The CAs that the cluster or another master knows. */
  known: X509Certificate[];
}

/** `defect`: the file cannot work. `doubt`: it is unusual, and is only blamed if an error or its time points to it. */
type Problem = { defect: string } | { doubt: string };

export function compareCredentials(
  all: Map<string, Credential>,
  config: KubeadmConfig,
  known: string,
): Comparison[] {
  const context = { all, config, known: certificatesIn(known) };
  return [
    ...Object.entries(authorities).flatMap(([name, leaves]) => compareAuthority(name, leaves, context)),
    ...compareServiceAccountKey(context),
    ...compareKubeletServer(all),
  ];
}

function compareAuthority(name: string, leafNames: string[], context: Context): Comparison[] {
  const { all, config } = context;
  const [file, key] = pairOf(name, context);
  if (!file || !key) return [];
  const clients = Object.keys(name === 'ca' ? kubeconfigs : {}).flatMap(
    (one) => all.get(`/etc/kubernetes/${one}.conf`) ?? [],
  );
  const issued = [...leafNames.map((leaf) => pairOf(leaf, context)[0]), ...clients].flatMap(
    (one) => one?.certificates[0] ?? [],
  );
  const isInUse = (bundle: X509Certificate[]) => issued.some((one) => isIssuedBy(bundle, one));
  // A CA that matches its key may be the new one of a rotation.
  if (!isInUse(file.certificates) && !matches(file, key)) {
    const copies = [
      ...clients.map((one) => one.authorities),
      ...copiesOf(file, all).map((one) => one.certificates),
      ...context.known.map((one) => [one]),
    ];
    return [restoredAuthority(file, copies.find(isInUse))];
  }
  const issuer = {
    bundle: file.certificates,
    canIssue: matches(file, key),
    isRotated: issued.length > 0 && !isInUse(file.certificates),
  };
  return [
    ...(issuer.canIssue ? [] : lostKey(key, file.certificates[0]!.publicKey, all)),
    ...leafNames.flatMap((leaf) => compareLeaf(leaf, issuer, context)),
    ...clients.flatMap((client) => compareKubeconfig(client, issuer, config)),
  ];
}

function pairOf(name: string, { all, config }: Context): (Credential | undefined)[] {
  return ['crt', 'key'].map((extension) => all.get(`${config.pki}/${name}.${extension}`));
}

/**
 * Finds possible copies of a file by name. Another CA's files can have the same name, so callers must check the
 * content.
 */
function copiesOf({ path }: Credential, all: Map<string, Credential>): Credential[] {
  const name = posix.basename(path);
  return [...all.values()].filter((one) => one.path !== path && posix.basename(one.path).startsWith(name));
}

function isIssuedBy(bundle: X509Certificate[], certificate: X509Certificate): boolean {
  return bundle.some((ca) => ca.subject === certificate.issuer && certificate.verify(ca.publicKey));
}

function restoredAuthority(file: Credential, copy: X509Certificate[] | undefined): Comparison {
  const defect =
    file.certificates.length === 0
      ? unusable(file, 'certificate')
      : 'is not the CA that signed the other certificates';
  const remedy = copy
    ? { correction: 'the file is restored from another copy of the same certificate' }
    : { advice: `${fromBackup} Do not create a new CA.` };
  return {
    difference: wholeFile(file, { reference: 'certificates', change: 'changed', defect, ...remedy }),
    ...(copy && { instruction: writing(copy.map(String).join('')) }),
  };
}

/**
 * Reports a lost private key. It cannot be regenerated, but it can be restored from a copy with the same public key.
 */
function lostKey(
  file: Credential,
  wanted: KeyObject | undefined,
  all: Map<string, Credential>,
): Comparison[] {
  const copy = copiesOf(file, all).find(({ key }) => wanted && key?.equals(wanted));
  const defect = file.key ? 'does not belong to its certificate' : unusable(file, 'private key');
  const remedy = copy
    ? { correction: `the file is restored from ${copy.path}` }
    : { advice: `${fromBackup} A new key would invalidate everything that this one has signed.` };
  const difference = wholeFile(file, { reference: 'certificates', change: 'changed', defect, ...remedy });
  return [{ difference, ...(copy && { instruction: `copy ${copy.path} ${copy.sha256}` }) }];
}

interface Issuer {
  bundle: X509Certificate[];
  canIssue: boolean;
  /** Whether the CA appears to have been replaced: certificates exist, but it signed none of them. */
  isRotated: boolean;
}

function compareLeaf(name: string, issuer: Issuer, context: Context): Comparison[] {
  const [file, key] = pairOf(name, context);
  if (!file || !key) return [];
  const problem =
    pairProblem(file, key) ?? issuerProblem(file, issuer) ?? namesProblem(name, file, context.config);
  if (!problem) return [];
  const changed = { ...file, changedMs: Math.max(file.changedMs, key.changedMs) };
  const instruction = `certs ${context.config.pki} ${name.replace('/', '-')}`;
  return [reissued(changed, problem, issuer, instruction, 'a new certificate and key')];
}

function issuerProblem({ certificates }: Credential, { bundle }: Issuer): Problem | undefined {
  // The file may also have intermediate certificates.
  if (certificates.some((one) => isIssuedBy(bundle, one))) return undefined;
  return { doubt: `has a certificate that ${bundle[0]!.subject} has not signed` };
}

function namesProblem(
  name: string,
  { certificates: [own] }: Credential,
  config: KubeadmConfig,
): Problem | undefined {
  const lacking = config.serverNames.filter(
    (host) => !(isIP(host) ? own!.checkIP(host) : own!.checkHost(host)),
  );
  return name === 'apiserver' && lacking.length > 0
    ? { doubt: `is not valid for ${listOf(lacking)}` }
    : undefined;
}

function reissued(
  file: Credential,
  problem: Problem,
  issuer: Issuer,
  instruction: string,
  what: string,
): Comparison {
  const signer = file.certificates[0]?.issuer;
  const isForeign = signer !== undefined && !/^CN=(kubernetes|etcd-ca|front-proxy-ca)$/.test(signer);
  const details = {
    reference: 'certificates',
    change: 'changed',
    ...('defect' in problem ? { defect: problem.defect } : { doubt: redact(problem.doubt), symptoms }),
  } as const;
  if (!issuer.canIssue) {
    const advice = "The CA's key is not on this master. Issue the certificate where it is, and copy it here.";
    return { difference: wholeFile(file, { ...details, advice }) };
  }
  const consequence = issuer.isRotated
    ? 'it would be signed by a CA that has signed none of the other certificates'
    : isForeign &&
      signer !== issuer.bundle[0]!.subject &&
      `it would replace a certificate from ${redact(signer)}`;
  const correction = `kubeadm issues ${what}`;
  return {
    difference: wholeFile(file, { ...details, correction, ...(consequence && { consequence }) }),
    instruction,
  };
}

function compareKubeconfig(file: Credential, issuer: Issuer, config: KubeadmConfig): Comparison[] {
  const name = /([\w-]+)\.conf$/.exec(file.path)![1] as keyof typeof kubeconfigs;
  const problem = clusterProblem(file, issuer, config) ?? userProblem(file, kubeconfigs[name], issuer);
  if (!problem) return [];
  const found = reissued(file, problem, issuer, `kubeconfig ${config.pki} ${name}`, 'a new kubeconfig');
  // The error of a failed connection names the server, so the server's address links that error to this file.
  if (file.server && 'doubt' in problem)
    found.difference.symptoms = [...symptoms, redact(file.server.replace(/^\w+:\/\//, ''))];
  if (name !== 'kubelet') return [found];
  // The kubelet's certificate is in a file of its own, and KubeletAuthRecovery replaces it.
  if (file.certificates.length > 0 && !clusterProblem(file, issuer, config)) return [];
  const { advice: _, ...difference } = found.difference;
  const correction = "the file is written again, with the kubelet's current certificate";
  return [
    { difference: { ...difference, correction }, instruction: writing(kubeletKubeconfig(issuer, config)) },
  ];
}

function clusterProblem(file: Credential, { bundle }: Issuer, config: KubeadmConfig): Problem | undefined {
  const { server, authorities: trusted } = file;
  if (server === undefined) return { defect: unusable(file, 'kubeconfig') };
  if (server === '') return { defect: 'names no server' };
  const port = config.localServer.split(':').at(-1);
  const usual = [config.server, config.localServer, `https://127.0.0.1:${port}`, `https://localhost:${port}`];
  if (!usual.includes(server.replace(/\/$/, '')))
    return { doubt: `names the server ${server} instead of ${config.server}` };
  const isTrusted = trusted.some((one) => bundle.some(({ publicKey }) => publicKey.equals(one.publicKey)));
  return isTrusted ? undefined : { doubt: "does not trust the cluster's CA" };
}

function userProblem(file: Credential, user: string, issuer: Issuer): Problem | undefined {
  if (file.hasOtherUser) return undefined;
  const [own] = file.certificates;
  if (!own || !matches(file, file)) return { defect: 'has no valid client certificate and key' };
  const isUser =
    own.subject.includes(`CN=${user}`) || /O=(system:masters|kubeadm:cluster-admins)/.test(own.subject);
  return isUser ? issuerProblem(file, issuer) : { defect: `authenticates as ${redact(own.subject)}` };
}

/** The same as the file that the kubelet writes when it joins. */
function kubeletKubeconfig({ bundle }: Issuer, { server }: KubeadmConfig): string {
  const pem = '/var/lib/kubelet/pki/kubelet-client-current.pem';
  const ca = Buffer.from(bundle.map(String).join('')).toString('base64');
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'default-cluster', cluster: { server, 'certificate-authority-data': ca } }],
    users: [{ name: 'default-auth', user: { 'client-certificate': pem, 'client-key': pem } }],
    contexts: [{ name: 'default-context', context: { cluster: 'default-cluster', user: 'default-auth' } }],
    'current-context': 'default-context',
  };
  return stringify(config, { indentSeq: false, lineWidth: 0 });
}

function compareServiceAccountKey({ all, config }: Context): Comparison[] {
  const [secret, shared] = ['key', 'pub'].map((extension) => all.get(`${config.pki}/sa.${extension}`));
  if (!secret || !shared || (secret.key && shared.key?.equals(secret.key))) return [];
  // If both keys are valid but do not match, the one that was written later is taken to be wrong.
  if (!secret.key || (shared.key && secret.changedMs > shared.changedMs))
    return lostKey(secret, shared.key, all);
  const difference = wholeFile(shared, {
    reference: 'certificates',
    change: 'changed',
    correction: `the file is derived from ${secret.path}`,
    ...(shared.key
      ? { doubt: `does not start with the public key of ${secret.path}`, symptoms }
      : { defect: unusable(shared, 'public key') }),
  });
  return [{ difference, instruction: writing(pemOf(secret.key) + pemOf(shared.key)) }];
}

function pemOf(key: KeyObject | undefined): string {
  return key?.export({ type: 'spki', format: 'pem' }).toString() ?? '';
}
