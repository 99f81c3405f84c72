import { parseArgs } from 'node:util';
import { createActivities } from './activities.ts';
import { findInventory, labInventories } from './config/find.ts';
import { isInventoryError } from './config/schema/problems.ts';
import { isWorkerError, workerExitCodes } from './errors.ts';
import { createLogger, logLevels } from './logger.ts';
import { runWorker } from './process.ts';

const usage = `Usage: npm run worker -- [options]

The worker executes runbooks: it runs the workflows and connects to the clusters in its inventory. Run it outside the
control planes that it repairs. JSON logs go to standard output; SIGTERM and Ctrl-C stop it gracefully.

  --config FILE        inventory file (see cpr explain configuration)
  --profile NAME       profile in temporal.toml, as used by the temporal CLI
  --cluster NAME       serve only this cluster; may be repeated
  --task-queue NAME    serve only the clusters with this taskQueue; may be repeated
  --metrics IP:PORT    serve /metrics and /healthz on this address
  --log-level LEVEL    ${logLevels.join(', ')} (default: info)
  --help               show this help
`;

process.exitCode = await main();

async function main(): Promise<number> {
  const options = readOptions();
  if (options === undefined) return 2;
  if (options.help) {
    process.stdout.write(usage);
    return 0;
  }
  const logger = createLogger({ level: options.level });
  try {
    const inventory = await findInventory({ config: options.config, labInventories });
    await runWorker({
      inventory,
      activities: createActivities(inventory),
      logger,
      profile: options.profile,
      clusters: options.cluster,
      taskQueues: options['task-queue'],
      metrics: options.metrics,
      signal: interrupted(),
    });
    return 0;
  } catch (error) {
    if (!isWorkerError(error) && !isInventoryError(error)) {
      logger.fatal({ error: error instanceof Error ? error.stack : String(error) }, 'worker failed');
      return 1;
    }
    // The log is for a process supervisor; standard error is for a user at a terminal.
    for (const line of error.message.split('\n')) logger.fatal(line);
    if (process.stderr.isTTY) process.stderr.write(`${error.message}\n`);
    return isWorkerError(error) ? workerExitCodes[error.code] : workerExitCodes.BadConfiguration;
  }
}

function readOptions() {
  try {
    const { values } = parseArgs({
      options: {
        config: { type: 'string' },
        profile: { type: 'string' },
        cluster: { type: 'string', multiple: true },
        'task-queue': { type: 'string', multiple: true },
        metrics: { type: 'string' },
        'log-level': { type: 'string', default: 'info' },
        help: { type: 'boolean', default: false },
      },
    });
    const level = logLevels.find((known) => known === values['log-level']);
    if (level === undefined) throw new Error(`--log-level must be one of ${logLevels.join(', ')}`);
    return { ...values, level };
  } catch (error) {
    process.stderr.write(`${(error as Error).message}\n\n${usage}`);
    return undefined;
  }
}

/** The first SIGTERM or Ctrl-C lets running activities finish; the second exits immediately. */
function interrupted(): AbortSignal {
  const controller = new AbortController();
  const onSignal = (signal: NodeJS.Signals) => {
    if (controller.signal.aborted) process.exit(signal === 'SIGINT' ? 130 : 143);
    controller.abort();
  };
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  return controller.signal;
}
