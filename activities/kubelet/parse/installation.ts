import type { NodeInstallation } from '../../../domain/platform/installation.ts';
import { linesOf, type Values } from '../../connections/node/script-values.ts';
import { redact, verbatim } from '../../redact.ts';

export function parseInstallation({
  installed,
  externalEtcd,
  images = '',
  upgrading,
  manifestErrors,
}: Values): NodeInstallation {
  return {
    // Older scripts do not say.
    isRecognized: installed !== '',
    ...(externalEtcd !== undefined && { externalEtcd: redact(externalEtcd, 300) }),
    images: linesOf(images).map((image) => verbatim(image, 300)),
    ...(manifestErrors && { manifestErrors: linesOf(manifestErrors).map((line) => redact(line, 300)) }),
    ...(upgrading === 'yes' && { isUpgrading: true }),
  };
}
