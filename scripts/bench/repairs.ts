import { loadavg } from 'node:os';
import type { Lab } from '../../lab/lab.ts';
import { rebootAtNewAddress } from '../../test/lab-long/rescue/support/address.ts';
import { outagesOn } from '../../test/lab-long/rescue/support/outage-lab.ts';
import {
  correctedOutages,
  type Outage,
  rolledBackOutages,
  untilApiServersReady,
} from '../../test/lab-long/rescue/support/outages.ts';
import { installCpr } from '../../test/lab-long/rescue/support/person.ts';
import { approve, rescuesOn } from '../../test/lab-long/rescue/support/rescue-lab.ts';
import { medianOfThree, type RepairTimes } from './repair-times.ts';

/** Repairs one outage per runbook after a reboot, with a script, and with `cpr rescue` from the installed package. */
export async function measureRepairs(lab: Lab, say: (text: string) => void): Promise<RepairTimes[]> {
  say('Installing the package');
  const { sh, breakAll, startRescue, record, person, untilDiagnosed } = await outagesOn(
    rescuesOn(lab, await installCpr()),
  );
  async function timeUntilReady(repair?: () => Promise<unknown>): Promise<number> {
    const began = performance.now();
    await repair?.();
    await untilApiServersReady(lab);
    return performance.now() - began;
  }
  /** `inject` returns the script that repairs the fault. */
  async function measureOnce(runbook: string, inject: () => Promise<string>): Promise<RepairTimes> {
    await inject();
    const terminal = startRescue();
    await approve(terminal, runbook);
    const runbookMs = await timeUntilReady();
    await terminal.exits(0);
    const script = await inject();
    const scriptMs = await timeUntilReady(() => sh('master-0', script));
    say(`${runbook}: ${runbookMs.toFixed(0)} ms, script ${scriptMs.toFixed(0)} ms`);
    return { fault: runbook, scriptMs, runbookMs, load: loadavg()[0] ?? 0 };
  }
  const measure: typeof measureOnce = (...args) => medianOfThree(() => measureOnce(...args));
  const injecting = (outage: Outage) => () => breakAll(outage).then(() => outage.manually);
  await sh('master-0', 'rm -rf /var/lib/control-plane-recovery/configuration');
  const rows = [await measure('ConfigurationRepair', injecting(correctedOutages['a disabled kubelet']))];
  await record();
  rows.push(
    await measure('ConfigurationRollback', injecting(rolledBackOutages['a file outside the volumes'])),
    await measure('AddressChange', async () => {
      const { from, to } = await rebootAtNewAddress(lab, 'master-0');
      person.trustHostKeys();
      await untilDiagnosed(/address of master-0 changed/);
      return changeAddress(from, to);
    }),
  );
  return rows;
}

/** Only what the API server needs. The peer URL and the ConfigMaps keep the old address. */
function changeAddress(from: string, to: string): string {
  return `cd /etc/kubernetes; systemctl stop kubelet; rm pki/{apiserver,etcd/server,etcd/peer}.{crt,key}
    kubeadm init phase certs all --apiserver-advertise-address ${to} --kubernetes-version "$(kubeadm version -o short)"
    sed -i 's/${from}/${to}/g' manifests/*.yaml *.conf
    crictl ps -q | xargs -r crictl stop; systemctl start kubelet`;
}
