import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommandLine } from '../client/command-line.ts';
import { type DemoEnvironment, withSimulatedEnvironment } from '../client/commands/demo/environment.ts';
import { SHORT_DIGEST } from '../client/render/view.ts';
import { openGateway } from '../client/temporal/gateway.ts';
import { processIo } from '../client/terminal/process-io.ts';
import { approvalLink } from '../domain/pages/run-link.ts';
import { terminalProgress } from '../lib/progress.ts';
import { launchBrowser } from '../test/lab/support/browser.ts';
import { photographCluster } from './cluster-picture.ts';
import { photographPhone } from './phone-picture.ts';
import { writeSession } from './write-session.ts';

/** Uses the practice cluster to regenerate the terminal session in docs/practice.md and the screenshots in docs/pictures. */
const root = join(import.meta.dirname, '..');
const pictures = join(root, 'docs', 'pictures');

const progress = terminalProgress();
const io = processIo();
await withSimulatedEnvironment({ progress, signal: io.signal }, async (stage) => {
  const { cluster } = stage;
  const transcripts = [
    await transcriptOf(stage, `diagnose ${cluster}`),
    await transcriptOf(stage, `recover ${cluster}`),
  ];
  const { digest, runId } = await screenshotPlan(stage);
  const link = approvalLink(stage.approvalPage, { cluster, runId });
  const approved = await photographPhone({ link, cluster, path: join(pictures, 'phone.png') }, () =>
    transcriptOf(stage, `approve ${cluster} --digest ${digest} --wait`),
  );
  await writeSession('docs/practice.md', 'session', [...transcripts, approved].join('\n'));
  await transcriptOf(stage, `practice break ${cluster} kubelet-config-edited`);
  await transcriptOf(stage, `schedule set ${cluster}`);
  await transcriptOf(stage, `recover ${cluster}`);
  await photographCluster(approvalLink(stage.approvalPage, { cluster }), join(pictures, 'cluster.png'));
});
progress.say(`Wrote the pictures in ${pictures} and the session in docs/practice.md.`);

/** Returns a command and its output on an 80-column terminal. */
async function transcriptOf({ temporal, inventory }: DemoEnvironment, line: string): Promise<string> {
  let shown = `$ cpr ${line}\n`;
  const env = { ...io.env, TEMPORAL_ADDRESS: temporal.address, CPR_CONFIG: inventory, CPR_USER: 'oncall' };
  const terminal = { live: false, interactive: false, color: false, columns: 80 };
  const out = (text: string) => void (shown += text);
  await runCommandLine(line.split(' '), { ...io, ...terminal, env, out, err: () => {} });
  return shown;
}

/** Takes a screenshot of the plan awaiting approval, and returns its short digest and its run. */
async function screenshotPlan({
  temporal,
  cluster,
}: DemoEnvironment): Promise<{ digest: string; runId: string }> {
  const gateway = await openGateway({ address: temporal.address, env: io.env });
  try {
    const run = await gateway.newestRun(cluster);
    const { digest } = run ? await gateway.state(run) : {};
    if (!run || digest === undefined) throw new Error(`No plan for ${cluster} is waiting for approval.`);
    await mkdir(pictures, { recursive: true });
    await using browser = await launchBrowser(temporal.uiUrl, pictures);
    const page = await browser.openRun(run.workflowId, run.runId);
    await page.metadata('waiting for approval');
    await page.screenshot('run');
    await browser.screenshotStartForm(cluster, 'KubeletAuthRecovery');
    return { digest: digest.slice(0, SHORT_DIGEST), runId: run.runId };
  } finally {
    await gateway.close();
  }
}
