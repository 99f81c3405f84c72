import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { z } from 'zod';
import { run } from '../../../lib/process.ts';
import { type Inventory, loadInventory, parseInventory } from '../../../worker/config/inventory.ts';
import { listenAddress, siteKeys } from '../../../worker/config/schema/site-schema.ts';
import { setupFailed, setupRefused } from '../error.ts';
import { readIfExists } from '../files/replace-file.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { deployFile, initialFile, writeHostFile } from './files.ts';
import { DEFAULT_PAGE_PORT, paths } from './layout.ts';

// Temporal's schema cannot store ports above 32767.
const portRange = 'expected a port from 1024 to 32759';

/** The options of `cpr install` that have a value. */
export const choicesSchema = z.object({
  url: siteKeys.approvalPage.unwrap().shape.url.optional(),
  temporalPort: z.coerce
    .number(portRange)
    .int(portRange)
    .min(1024, portRange)
    .max(32_759, portRange)
    .optional(),
  metrics: listenAddress
    .refine(
      (address) => Number(URL.parse(`tcp://${address}`)?.port) >= 1024,
      'expected an IP address and a port from 1024 to 65535',
    )
    .optional(),
  temporalFrom: z.string().min(1, 'expected a path').optional(),
});
export type Choices = z.output<typeof choicesSchema>;

const settingsSchema = z.object({
  temporalVersion: z.string().regex(/^\d+\.\d+\.\d+$/),
  temporalPort: z.int(),
  metrics: listenAddress,
});
/** The settings that are saved for later runs of `cpr install`. */
export type Settings = z.output<typeof settingsSchema>;

export async function readSettings(): Promise<Settings | undefined> {
  const bytes = await readIfExists(paths.settings);
  try {
    return bytes && settingsSchema.parse(JSON.parse(bytes.toString('utf8')));
  } catch {
    throw setupFailed(
      `${paths.settings} is damaged.`,
      'Remove it, and run the command with the --temporal-port and --metrics of the installation.',
    );
  }
}

export function settingsStep(saved: Settings | undefined, wanted: Settings): Step {
  const text = JSON.stringify(wanted);
  if (JSON.stringify(saved) === text) return upToDate(paths.settings);
  return writeStep(paths.settings, saved !== undefined, [], () =>
    writeHostFile({ path: paths.settings }, `${text}\n`),
  );
}

/** Both services read these files, and `cpr setup` edits them as the worker's user. */
export const sharedAccess = { mode: 0o640, owner: { user: 'cpr', group: 'cpr-serve' } };

/** The user's inventory, or a new one without clusters. */
export async function planInventory(
  url: string | undefined,
): Promise<{ inventory: Inventory; steps: Step[] }> {
  const file = paths.inventory;
  if (await readIfExists(file)) return { inventory: await existingInventory(url), steps: [upToDate(file)] };
  const { origin, port } = new URL(url ?? (await defaultUrl()));
  // The server may not bind a privileged port, so such an address must be that of a proxy.
  const listen = Number(port) >= 1024 ? `0.0.0.0:${port}` : `127.0.0.1:${DEFAULT_PAGE_PORT}`;
  const text = await deployFile('systemd/clusters.yaml', {
    'https://cpr.example.com:8443': origin,
    '0.0.0.0:8443': listen,
  });
  const signers = '# One line for each key of an approver: see `cpr explain approvers`.\n';
  return {
    inventory: { file, ...parseInventory(text, { file, baseDir: dirname(file) }) },
    steps: [
      await initialFile({ path: paths.allowedSigners, ...sharedAccess }, signers),
      await initialFile({ path: file, ...sharedAccess }, text, [`signed approvals at ${origin}`]),
    ],
  };
}

async function existingInventory(url: string | undefined): Promise<Inventory> {
  const inventory = await loadInventory(paths.inventory);
  const { file, approvalPage, temporal } = inventory;
  if (url !== undefined && url !== approvalPage?.url)
    throw setupRefused(
      `--url differs from approvalPage.url in ${file}, and the installer never edits that file.`,
      'Edit the file, then run the command without --url. After a change of the host name, all approvers must enroll again.',
    );
  if ((temporal?.profile ?? 'default') !== 'default')
    throw setupRefused(
      `${file} selects the Temporal profile ${temporal?.profile}, so the services would not use the server on this host.`,
      'Remove temporal.profile, or see `cpr explain use-another-temporal-server`.',
    );
  return inventory;
}

async function defaultUrl(): Promise<string> {
  const qualified = await run(['hostname', '--fqdn']).catch(() => undefined);
  const name = qualified?.stdout.trim() || hostname();
  const url = `https://${name}:${DEFAULT_PAGE_PORT}`;
  if (choicesSchema.safeParse({ url }).success) return url;
  throw setupFailed(
    `The host name ${name} cannot be used in a URL.`,
    "Set the approval page's address with --url.",
  );
}
