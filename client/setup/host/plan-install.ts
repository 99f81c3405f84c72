import { hostname } from 'node:os';
import { join } from 'node:path';
import { mustRun } from '../../../lib/process.ts';
import { type Inventory, loadInventory } from '../../../worker/config/inventory.ts';
import type { Site } from '../../../worker/config/site.ts';
import { setupRefused } from '../error.ts';
import type { Step } from '../step.ts';
import { certificateSteps, pageAuthority, temporalAuthority } from './certificates.ts';
import { configurationSteps, userSteps } from './configuration.ts';
import { readManaged } from './files.ts';
import { DEFAULT_METRICS, DEFAULT_TEMPORAL_PORT, paths, TEMPORAL_USER, units } from './layout.ts';
import { namespaceStep } from './namespace.ts';
import { asUser, planPostgres } from './postgres.ts';
import { requireFreePorts, requireSystemProgram } from './preflight.ts';
import { schemaSteps } from './schema.ts';
import { cprServices, postgresService, renewalTimer, temporalService } from './services.ts';
import { type Choices, planInventory, readSettings, type Settings, settingsStep } from './settings.ts';
import { refreshStep, type Service, serviceStep, unitState } from './systemd.ts';
import { programsStep, requireUpgradable, TEMPORAL_RELEASE, TEMPORAL_VERSION } from './temporal-programs.ts';

export interface InstallRequest extends Choices {
  /** The absolute path of bin/cpr. */
  cpr: string;
  now: number;
  signal: AbortSignal;
}

export interface InstallPlan {
  settings: Settings;
  inventory: Inventory;
  steps: Step[];
}

/** Plans the installation without changing anything. All refusals happen here, before the first change. */
export async function planInstall(request: InstallRequest): Promise<InstallPlan> {
  const { cpr, now, signal } = request;
  const saved = await readSettings();
  await requireInstallable(request, saved);
  const settings = {
    temporalVersion: TEMPORAL_VERSION,
    temporalPort: request.temporalPort ?? saved?.temporalPort ?? DEFAULT_TEMPORAL_PORT,
    metrics: request.metrics ?? saved?.metrics ?? DEFAULT_METRICS,
  };
  const { inventory, steps: inventorySteps } = await planInventory(request.url);
  const [temporal, clients] = [temporalService(settings), cprServices(cpr, settings, inventory)];
  await checkPorts([temporal, ...clients]);

  const postgres = await planPostgres();
  const temporalPrograms = join(paths.programs, TEMPORAL_VERSION);
  const release = process.arch === 'x64' ? TEMPORAL_RELEASE : undefined;
  const files = [
    // The download is the most likely step to fail, so it precedes all other changes.
    await programsStep(paths.programs, { release, from: request.temporalFrom, signal }),
    settingsStep(saved, settings),
    ...(await userSteps()),
    ...inventorySteps,
    ...postgres.steps,
    ...(await allCertificateSteps(inventory, now)),
    ...(await configurationSteps(settings, {
      cpr,
      postgres: join(postgres.programs, 'postgres'),
      'temporal-server': join(temporalPrograms, 'temporal-server'),
    })),
  ];
  const databases = await schemaSteps({
    socket: paths.databaseSocket,
    user: TEMPORAL_USER,
    psql: [...asUser(TEMPORAL_USER), join(postgres.programs, 'psql')],
    sqlTool: [...asUser(TEMPORAL_USER), join(temporalPrograms, 'temporal-sql-tool')],
    isNew: postgres.isNew,
  });
  const start = (service: Service) => serviceStep(service, files, signal);
  const steps = [
    ...files,
    await start(postgresService(postgres.programs)),
    ...databases,
    await start(temporal),
    await namespaceStep(paths.profile, postgres.isNew, signal),
    ...(await Promise.all([renewalTimer, ...clients].map(start))),
  ];
  return { settings, inventory, steps };
}

/**
 * Plans the unattended work of the timer: renewing certificates, and restarting the services that use them.
 */
export async function planRenewal({ cpr, now, signal }: InstallRequest): Promise<InstallPlan> {
  const settings = await readSettings();
  if (!settings)
    throw setupRefused('This host has no certificates from `cpr install`.', 'Run `sudo cpr install` first.');
  // With an invalid inventory, the services would not survive the restart.
  const inventory = await loadInventory(paths.inventory);
  const steps = await allCertificateSteps(inventory, now);
  for (const service of [temporalService(settings), ...cprServices(cpr, settings, inventory)]) {
    const reads = service.reads.filter((file) => file.startsWith(paths.tls));
    steps.push(await refreshStep({ ...service, reads }, steps, signal));
  }
  return { settings, inventory, steps };
}

async function requireInstallable(
  { cpr, temporalPort }: InstallRequest,
  saved: Settings | undefined,
): Promise<void> {
  for (const unit of Object.values(units)) await readManaged(join(paths.units, unit));
  for (const program of [cpr, process.execPath]) await requireSystemProgram(program);
  if (saved) return requireUpgradable(saved.temporalVersion, TEMPORAL_VERSION);
  // Even if it is stopped now, it would compete for the ports after a reboot.
  if (temporalPort === undefined && (await unitState('temporal.service')).isEnabled)
    throw setupRefused(
      'This host already has a Temporal server, temporal.service.',
      'To install a second one, choose its ports with --temporal-port. Otherwise, see `cpr explain use-another-temporal-server`.',
    );
}

async function checkPorts(services: Service[]): Promise<void> {
  const listeners = services.map(async ({ unit, listens }) => {
    const { pid } = await unitState(unit);
    return listens?.addresses.map((address) => ({ unit, pid, address, setting: listens.setting })) ?? [];
  });
  requireFreePorts((await Promise.all(listeners)).flat(), (await mustRun(['ss', '-Hltnp'])).stdout);
}

/** The CA that browsers must trust, unless the page has a certificate of the user's. */
export function pageCaFile({ triggers }: Site): string | undefined {
  return triggers?.certificate === join(paths.tls, 'page.pem') ? join(paths.tls, 'page-ca.crt') : undefined;
}

async function allCertificateSteps(site: Site, now: number): Promise<Step[]> {
  const host = site.approvalPage ? new URL(site.approvalPage.url).hostname : hostname();
  const authorities = [temporalAuthority, ...(pageCaFile(site) ? [pageAuthority(host)] : [])];
  return (await Promise.all(authorities.map((ca) => certificateSteps(paths.tls, ca, now)))).flat();
}
