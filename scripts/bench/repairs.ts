import { loadavg } from 'node:os';
import type { Lab } from '../../lab/lab.ts';
import {
  correctedOutages,
  type Outage,
  rolledBackOutages,
  untilApiServersReady,
} from '../../test/lab/faults/outages.ts';
import { rebootAtNewAddress } from '../../test/lab/support/rescue/address.ts';
import { outagesOn } from '../../test/lab/support/rescue/outage-lab.ts';
import { installCpr } from '../../test/lab/support/rescue/person.ts';
import { approve, rescuesOn } from '../../test/lab/support/rescue/rescue-lab.ts';
import { medianOfThree, type RepairTimes } from './repair-times.ts';

/** Repairs an outage after a reboot with a script, and with `cpr rescue` from the installed package. Starts without a record. */
async function openRepairs(lab: Lab, say: (text: string) => void) {
  say('Installing the package');
  const outages = await outagesOn(rescuesOn(lab, await installCpr()));
  const { sh, breakAll, startRescue } = outages;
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
    // The finished steps with their durations. A long title continues on the next line.
    say(
      terminal
        .screen()
        .match(/^ ✓ .*(\n {5,}\S.*)*/gm)
        ?.join('\n') ?? '',
    );
    const script = await inject();
    const scriptMs = await timeUntilReady(() => sh('master-0', script));
    say(`${runbook}: ${runbookMs.toFixed(0)} ms, script ${scriptMs.toFixed(0)} ms`);
    return { fault: runbook, scriptMs, runbookMs, load: loadavg()[0] ?? 0 };
  }
  const measure: typeof measureOnce = (...args) => medianOfThree(() => measureOnce(...args));
  const injecting = (outage: Outage) => () => breakAll(outage).then(() => outage.manually);
  await sh('master-0', 'rm -rf /var/lib/control-plane-recovery/configuration');
  return { ...outages, measure, injecting };
}

/** Without `names`, measures all three runbooks. */
export async function measureRepairs(
  lab: Lab,
  say: (text: string) => void,
  names: string[],
): Promise<RepairTimes[]> {
  const { measure, injecting, record, person, untilDiagnosed } = await openRepairs(lab, say);
  const faults = {
    ConfigurationRepair: injecting(correctedOutages['a disabled kubelet']),
    ConfigurationRollback: injecting(rolledBackOutages['a file outside the volumes']),
    async AddressChange() {
      const { from, to } = await rebootAtNewAddress(lab, 'master-0');
      person.trustHostKeys();
      await untilDiagnosed(/address of master-0 changed/);
      return changeAddress(from, to);
    },
  };
  const rows = [];
  for (const [runbook, inject] of Object.entries(faults)) {
    if (names.length > 0 && !names.includes(runbook)) continue;
    if (runbook === 'ConfigurationRollback') await record();
    rows.push(await measure(runbook, inject));
  }
  if (rows.length === 0) throw new Error(`Expected one of ${Object.keys(faults).join(', ')}.`);
  return rows;
}

/** Without a record, the diagnosis and the repair each compare the master with its references. */
export async function measureReference(lab: Lab, say: (text: string) => void): Promise<RepairTimes[]> {
  const { measure, injecting, person, host } = await openRepairs(lab, say);
  const inject = injecting(rolledBackOutages['a misspelled flag of etcd']);
  const times = await measure('ConfigurationRollback', async () => {
    const script = await inject();
    const began = performance.now();
    await person.sh(`cpr diagnose ssh://${host()}`);
    say(`Diagnosis: ${(performance.now() - began).toFixed(0)} ms`);
    return script;
  });
  return [times];
}

/** Only what the API server needs. The peer URL and the ConfigMaps keep the old address. */
function changeAddress(from: string, to: string): string {
  return `cd /etc/kubernetes; systemctl stop kubelet; rm pki/{apiserver,etcd/server,etcd/peer}.{crt,key}
    kubeadm init phase certs all --apiserver-advertise-address ${to} --kubernetes-version "$(kubeadm version -o short)"
    sed -i 's/${from}/${to}/g' manifests/*.yaml *.conf
    crictl ps -q | xargs -r crictl stop; systemctl start kubelet`;
}
