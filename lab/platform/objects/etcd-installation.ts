import { X509Certificate } from '../../../lib/x509.ts';
import { type ClusterPki, pairOf } from '../../cluster/certificates/cluster-pki.ts';
import type { KeyPair } from '../../cluster/certificates/issue.ts';
import { base64 } from '../../cluster/node-files/kubeconfig.ts';
import { seconds } from '../../operator/rules/conditions.ts';
import type { Content } from '../../operator/rules/revisions.ts';
import { MASTERS } from '../../settings.ts';
import type { PlatformObject } from './object.ts';

const ETCD = 'openshift-etcd';
const OPERATOR = 'openshift-etcd-operator';
const AUTH = 'auth.openshift.io';

/**
 * The objects that an installation leaves for the etcd operator: the running members' signers with their validity
 * annotations, the operator's client certificate, and the bootstrap-complete marker. If any is missing, a real operator
 * would generate new signers or wait.
 */
export function etcdInstallation(pki: ClusterPki): PlatformObject[] {
  const ca = pki.read('etcd-signer.crt');
  const metricsCa = pki.read('etcd-metric-signer.crt');
  return [
    signer(pki, 'etcd-signer'),
    signer(pki, 'etcd-metric-signer'),
    bundle(ETCD, 'etcd-ca-bundle', ca),
    bundle(ETCD, 'etcd-metrics-ca-bundle', metricsCa),
    bundle(OPERATOR, 'etcd-ca-bundle', ca),
    secret(OPERATOR, 'etcd-client', tlsData(pairOf(pki, 'etcd-client'))),
    configMap('kube-system', 'bootstrap', { status: 'complete' }),
    configMap('kube-system', 'cluster-config-v1', { 'install-config': INSTALL_CONFIG }),
  ];
}

/** The operator reads the number of masters here. */
const INSTALL_CONFIG = `apiVersion: v1\ncontrolPlane:\n  name: master\n  replicas: ${MASTERS.length}\n`;

function signer(pki: ClusterPki, name: string): PlatformObject {
  const pair = pairOf(pki, name);
  const labels = { [`${AUTH}/managed-certificate-type`]: 'signer' };
  return secret(ETCD, name, tlsData(pair), { labels, annotations: certificateAnnotations(pair) });
}

/** The annotations from which the etcd operator reads a certificate's issuer and validity. */
export function certificateAnnotations({ cert }: KeyPair): Record<string, string> {
  const { issuerName, notBefore, notAfter } = new X509Certificate(cert);
  return {
    [`${AUTH}/certificate-issuer`]: issuerName.getField('CN')[0] ?? '',
    [`${AUTH}/certificate-not-before`]: seconds(notBefore),
    [`${AUTH}/certificate-not-after`]: seconds(notAfter),
    'openshift.io/owning-component': 'etcd',
  };
}

export function tlsData({ cert, key }: KeyPair): Content {
  return { 'tls.crt': base64(cert), 'tls.key': base64(key) };
}

function bundle(namespace: string, name: string, certificates: string): PlatformObject {
  const labels = { [`${AUTH}/managed-certificate-type`]: 'ca-bundle' };
  return configMap(namespace, name, { 'ca-bundle.crt': certificates }, { labels });
}

function secret(namespace: string, name: string, data: Content, more: object = {}): PlatformObject {
  const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace, ...more } };
  return {
    path: `/api/v1/namespaces/${namespace}/secrets`,
    body: { ...body, type: 'kubernetes.io/tls', data },
  };
}

function configMap(namespace: string, name: string, data: Content, more: object = {}): PlatformObject {
  const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace, ...more } };
  return { path: `/api/v1/namespaces/${namespace}/configmaps`, body: { ...body, data } };
}
