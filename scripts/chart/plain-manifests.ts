import { join } from 'node:path';
import { CHART, renderChart } from './helm.ts';

/** The names and the Temporal profile that existing installations have. */
export const PLAIN_VALUES = {
  existingConfigMap: 'cpr-worker',
  temporal: { fromProfile: true },
  worker: { secrets: ['cpr-worker'] },
  serve: { secrets: ['cpr-serve'], replicas: 2 },
};

const GENERATED = `# Generated from deploy/helm by \`node scripts/manifests.ts\`. README.md explains the ConfigMap and the Secrets.\n`;
const NOTES = {
  'worker.yaml': `# On OpenShift, remove the line that sets fsGroup.
# \`kubectl delete -f\` also deletes the claim, with its snapshots and reports.\n`,
  'serve.yaml': '# The approval page and the triggers. This pod has no cluster credentials.\n',
};

/** What the files in deploy/worker must contain. */
export function plainManifests(): Promise<{ path: string; text: string }[]> {
  return Promise.all(
    Object.entries(NOTES).map(async ([file, note]) => {
      const rendered = await renderChart(PLAIN_VALUES, `--show-only=templates/${file}`);
      const documents = rendered.split(/^---\n# Source: .*\n/m).filter(Boolean);
      const body = documents.map((document) => `${document.replaceAll(/ +$/gm, '').trim()}\n`).join('---\n');
      return { path: join(CHART, '../worker', file), text: GENERATED + note + body };
    }),
  );
}
