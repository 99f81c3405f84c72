import type { Site } from '../../../worker/config/site.ts';
import { type Style, wrapKeepingCode } from '../../render/text.ts';
import { paths } from '../../setup/host/layout.ts';
import { type InstallPlan, pageCaFile } from '../../setup/host/plan-install.ts';
import { summary } from '../setup/render.ts';

/** A sentence, and the commands to copy. */
type Task = [string, ...string[]];

const addCluster: Task = [
  'Add the first cluster, with an SSH key for its masters and an admin kubeconfig. The restart deletes the copy of the kubeconfig.',
  'sudo install -o cpr -m 600 SSH_KEY /etc/cpr/ssh_key',
  'sudo install -o cpr -m 600 KUBECONFIG /run/cpr/admin',
  'sudo cpr-admin setup NAME --kubeconfig /run/cpr/admin \\',
  '  --identity /etc/cpr/ssh_key',
  'sudo systemctl restart cpr-worker cpr-serve',
];

export function renderInstalled({ inventory, steps }: InstallPlan, style: Style): string {
  const isEmpty = Object.keys(inventory.clusters).length === 0;
  const page = inventory.triggers && inventory.approvalPage?.url;
  const tasks: Task[] = [
    ...(isEmpty ? [addCluster] : []),
    ...(isEmpty && page ? pageTasks(inventory, page) : []),
    ['Check that everything is ready:', 'sudo cpr-admin doctor'],
  ];
  return [
    style.green(`The services are running: ${summary(steps)}.`),
    '',
    `  Approval page  ${page ?? 'not in the inventory; see cpr explain approval-page'}`,
    `  Inventory      ${inventory.file}`,
    '  Guide          cpr explain systemd',
    '',
    'Next:',
    ...tasks.flatMap(([sentence, ...commands], index) =>
      [wrapKeepingCode(sentence, '     ', undefined, `  ${index + 1}. `)].concat(
        commands.map((command) => `       ${command}`),
      ),
    ),
  ].join('\n');
}

function pageTasks(site: Site, url: string): Task[] {
  const enroll: Task = [
    `Enroll the first approver: open ${url}/enroll on their device, and add the line that it shows to ${paths.allowedSigners}.`,
  ];
  const [listen = '', ca] = [site.triggers?.listen, pageCaFile(site)];
  if (!listen.endsWith(`:${new URL(url).port}`))
    return [
      [`Set up a reverse proxy from ${url} to https://${listen}: see \`cpr explain reverse-proxy\`.`],
      enroll,
    ];
  if (!ca) return [enroll];
  const trust = `Passkeys need a trusted certificate. Install ${ca} on the approvers' devices, or set your own certificate under \`triggers\` in the inventory.`;
  return [[trust], enroll];
}
