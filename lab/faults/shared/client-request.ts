import 'reflect-metadata';
import { Pkcs10CertificateRequestGenerator } from '@peculiar/x509';
import { CLIENT_SIGNER } from '../../cluster/api/signing-requests.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

interface Labels {
  labels?: Record<string, string>;
}

/** A CSR like the one a kubelet submits for its client certificate. The new private key is discarded. */
export async function clientRequest(node: string, metadata: Labels = {}): Promise<object> {
  const keys = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: [{ O: ['system:nodes'] }, { CN: [`system:node:${node}`] }],
    keys,
    signingAlgorithm: ALGORITHM,
  });
  return {
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { generateName: 'csr-', ...metadata },
    spec: {
      signerName: CLIENT_SIGNER,
      // The usages for an elliptic-curve key.
      usages: ['digital signature', 'client auth'],
      request: Buffer.from(`${request.toString('pem')}\n`).toString('base64'),
    },
  };
}
