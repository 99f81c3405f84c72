import { redact } from '../../../common/redact.ts';
import { type Comparison, wholeFile } from './compare-file.ts';
import { type Credential, pairProblem } from './credentials.ts';

const name = '/var/lib/kubelet/pki/kubelet';

/** The kubelet creates its own serving certificate once, and exits if that is damaged later. */
export function compareKubeletServer(all: Map<string, Credential>): Comparison[] {
  const [file, key] = ['crt', 'key'].map((extension) => all.get(`${name}.${extension}`));
  if (!file || !key || (file.sha256 === 'missing' && key.sha256 === 'missing')) return [];
  const problem = pairProblem(file, key);
  if (!problem) return [];
  const { issuer = '', subject = '' } = file.certificates[0] ?? {};
  const isSelfSigned = issuer === subject || /-ca@\d+$/.test(issuer);
  const difference = wholeFile(
    { ...file, readBy: ['kubelet'], changedMs: Math.max(file.changedMs, key.changedMs) },
    {
      reference: 'certificates',
      change: 'changed',
      // With serverTLSBootstrap or tlsCertFile, the kubelet does not read these files.
      doubt: problem.defect,
      symptoms: [file.path, key.path, 'tls: failed to find any PEM data', 'tls: private key does not match'],
      correction: 'a new self-signed certificate and key are written',
      ...(!isSelfSigned && { consequence: `it would replace a certificate from ${redact(issuer)}` }),
    },
  );
  return [{ difference, instruction: 'self-signed' }];
}
