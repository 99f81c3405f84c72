import * as http from 'node:http';
import * as https from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Site } from '../../../worker/config/site.ts';
import { parseAddress } from '../../../worker/temporal/tls.ts';
import { paths, temporalPorts, units } from './layout.ts';
import { probeTemporal } from './namespace.ts';
import type { Settings } from './settings.ts';
import type { Service } from './systemd.ts';

const configuration = (...names: string[]) => names.map((name) => join(paths.configuration, name));
const unitFile = (unit: string) => join(paths.units, unit);

export const renewalTimer: Service = { unit: units.timer, reads: [units.timer, units.renewal].map(unitFile) };

export function postgresService(programs: string): Service {
  const reads = [
    unitFile(units.postgres),
    ...configuration('postgresql.conf', 'pg_hba.conf'),
    join(programs, 'postgres'),
  ];
  return { unit: units.postgres, reads };
}

export function temporalService({ temporalPort }: Settings): Service {
  return {
    unit: units.temporal,
    reads: [
      unitFile(units.temporal),
      ...configuration('production.yaml', 'dynamic.yaml', 'tls/temporal.pem', 'tls/temporal-ca.crt'),
    ],
    listens: {
      addresses: temporalPorts(temporalPort).map((port) => `127.0.0.1:${port}`),
      setting: '--temporal-port',
    },
    probe: () => probeTemporal(paths.profile),
  };
}

/** The worker, and the server if the inventory configures one. The server reloads its own certificate. */
export function cprServices(cpr: string, { metrics }: Settings, { triggers }: Site): Service[] {
  const service = (
    unit: string,
    client: typeof http | typeof https,
    address: string,
    setting: string,
  ): Service => ({
    unit,
    reads: [
      cpr,
      unitFile(unit),
      paths.inventory,
      paths.profile,
      ...configuration('tls/client.pem', 'tls/temporal-ca.crt'),
    ],
    listens: { addresses: [address], setting },
    probe: () => probeHealth(client, address),
  });
  const worker = service(units.worker, http, metrics, '--metrics');
  if (!triggers) return [worker];
  return [
    worker,
    service(units.serve, https, triggers.listen, '--url (triggers.listen in an existing inventory)'),
  ];
}

async function probeHealth(client: typeof http | typeof https, address: string): Promise<void> {
  const { host, port } = parseAddress(address.replace(/^(0\.0\.0\.0|\[::\])/, '127.0.0.1'));
  // The request has no secret, and the certificate may be from a CA that this host does not know.
  const options = {
    host,
    port,
    path: '/healthz',
    agent: false,
    rejectUnauthorized: false,
    signal: AbortSignal.timeout(15_000),
  };
  const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
    client.get(options, resolve).on('error', reject);
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(body.trim());
}
