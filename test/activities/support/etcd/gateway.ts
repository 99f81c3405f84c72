import type { FakeNode } from '../fakes/node.ts';

const openShiftCertificate =
  'etc/kubernetes/static-pod-resources/etcd-certs/secrets/etcd-all-certs/etcd-peer-master-1.crt';

/** Makes the fake curl return these bodies, by the last part of the path. */
export function serveGateway(node: FakeNode, responses: Record<string, string>, httpStatus = 200): void {
  const isKubeadm = node.has('etc/kubernetes/manifests/etcd.yaml');
  const certificate = isKubeadm ? 'etc/kubernetes/pki/etcd/peer.crt' : openShiftCertificate;
  if (!node.has(certificate)) node.write(certificate, '');
  for (const [name, body] of Object.entries({ ...responses, code: String(httpStatus) }))
    node.write(`fake/http-2379/${name}`, body);
}
