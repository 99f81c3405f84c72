import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureCommands, type HostCommand } from '../../lab/host/requirements.ts';
import { terminalProgress } from '../../lib/progress.ts';
import { freePorts } from '../../worker/local-server/ports.ts';
import { until } from '../temporal/support/processes.ts';

const PROMETHEUS: readonly HostCommand[] = [
  { command: 'prometheus', package: 'prometheus', why: 'to test the alert rules and the dashboard' },
];

export interface Prometheus {
  /** Runs an instant query. */
  query(expression: string): Promise<unknown[]>;
  /** The health of each alert rule, by name: `ok` once it has been evaluated. */
  rules(): Promise<Map<string, string>>;
  stop(): Promise<void>;
}

export async function installPrometheus(): Promise<void> {
  await ensureCommands(PROMETHEUS, terminalProgress());
}

/** Starts a real Prometheus that scrapes `target` every two seconds and stores its files in `directory`. */
export async function startPrometheus(options: {
  directory: string;
  target: string;
  rules: string;
}): Promise<Prometheus> {
  const { directory, target, rules } = options;
  const config = {
    global: { scrape_interval: '2s', scrape_timeout: '2s', evaluation_interval: '1s' },
    rule_files: [rules],
    scrape_configs: [{ job_name: 'cpr', static_configs: [{ targets: [target] }] }],
  };
  // JSON is valid YAML.
  await writeFile(join(directory, 'prometheus.yaml'), JSON.stringify(config));
  const [port] = await freePorts(1);
  const at = `http://127.0.0.1:${port}`;
  const child = spawn(
    'prometheus',
    [
      `--config.file=${join(directory, 'prometheus.yaml')}`,
      `--storage.tsdb.path=${join(directory, 'prometheus')}`,
      `--web.listen-address=127.0.0.1:${port}`,
      '--log.level=error',
    ],
    { stdio: ['ignore', 'inherit', 'inherit'] },
  );
  const ended = once(child, 'close');
  const get = async (path: string) => {
    const response = await fetch(`${at}/api/v1/${path}`);
    const { data, error } = (await response.json()) as { data: never; error?: string };
    if (error !== undefined) throw new Error(`${path}: ${error}`);
    return data;
  };
  await until(() =>
    fetch(`${at}/-/ready`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return {
    async query(expression) {
      const { result } = (await get(`query?query=${encodeURIComponent(expression)}`)) as {
        result: unknown[];
      };
      return result;
    },
    async rules() {
      const { groups } = (await get('rules')) as { groups: { rules: { name: string; health: string }[] }[] };
      return new Map(groups.flatMap((group) => group.rules.map(({ name, health }) => [name, health])));
    },
    async stop() {
      child.kill();
      await ended;
    },
  };
}
