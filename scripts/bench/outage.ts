import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { table } from '../../client/render/text.ts';
import type { Lab } from '../../lab/lab.ts';
import { apiManifest, edit } from '../../test/lab/faults/outages.ts';
import { installCpr } from '../../test/lab/support/rescue/person.ts';
import { approve, rescuesOn } from '../../test/lab/support/rescue/rescue-lab.ts';
import { acceptsWrites, until } from './runbooks/incidents.ts';

/** The median run, from the start of `cpr rescue`. */
export interface OutageTimes {
  fault: string;
  planMs: number;
  servingMs: number;
  load: number;
}

interface Options {
  ageMs: number;
  say: (text: string) => void;
  signal: AbortSignal;
}

const NODE = 'master-0';
/** A rescue looks for snapshots in this directory. */
const SNAPSHOT = '/var/lib/etcd/backup.db';

export async function measureOutages(lab: Lab, { ageMs, say, signal }: Options): Promise<OutageTimes[]> {
  say('Building the archive');
  const { admin, host, sh, apply } = rescuesOn(lab, await installCpr());
  const outages = [
    {
      fault: 'A bad edit',
      runbook: 'ConfigurationRollback',
      inject: () => sh(NODE, edit(apiManifest, 's,pki/apiserver.crt,pki/api-server.crt,')),
    },
    {
      fault: 'Expired certificates',
      runbook: 'ControlPlaneCertificates',
      inject: () => apply('certificates-expired-after-shutdown'),
    },
    {
      fault: 'A corrupt database',
      runbook: 'EtcdQuorumRestore',
      inject: () => lab.etcdctl(NODE, ['snapshot', 'save', SNAPSHOT]).then(() => apply('etcd-all-corrupt')),
    },
  ];

  async function measure({ fault, runbook, inject }: (typeof outages)[number]) {
    await inject();
    await until(async () => !(await acceptsWrites(lab)));
    await sleep(ageMs, undefined, { signal });
    // A new user has no caches or state.
    const person = await admin();
    const began = performance.now();
    const terminal = person.start(`cpr rescue ${host()}`);
    await approve(terminal, runbook);
    const planMs = performance.now() - began;
    await until(() => acceptsWrites(lab));
    const times = { fault, planMs, servingMs: performance.now() - began, load: loadavg()[0] ?? 0 };
    await terminal.exits(0);
    say(outageTable([times]));
    return times;
  }

  const rows: OutageTimes[] = [];
  for (const outage of outages) {
    const runs = [await measure(outage), await measure(outage), await measure(outage)];
    rows.push(runs.toSorted((left, right) => left.servingMs - right.servingMs)[1]!);
  }
  return rows;
}

export function outageTable(rows: OutageTimes[]): string {
  const cells = rows.map(({ fault, planMs, servingMs, load }) => [
    fault,
    ...[planMs, servingMs].map((ms) => `${(ms / 1000).toFixed(1)} s`),
    load.toFixed(1),
  ]);
  return table(['FAULT', 'PLAN', 'SERVING', 'LOAD'], cells);
}
